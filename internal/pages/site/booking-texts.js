// The words of the phone's testing sites and bookings.
"use strict";

Object.assign(TEXTS.zh, {
  walkIn: "不预约也可以直接去采样。", nearMe: "找离我最近的", positionStays: "位置只在本机用于排序；服务器只知道您查了哪几个区县。", noPosition: "没有取得位置：请允许定位，或选择区县",
  sitesOf: "或选择区县", noSites: "这里还没有公布采样点", moreSites: "更多采样点", distance: (km) => km < 1 ? `约 ${Math.round(km * 20) * 50 || 50} 米` : `约 ${km.toFixed(1)} 公里`,
  siteOpen: (t) => t ? `开放至 ${t}` : "开放中", siteShut: (t) => t ? `${t} 开放` : "未开放", queueOf: (m, t) => `排队约 ${m} 分钟（${t}）`, queueUnknown: "排队情况不详", walkInOnly: "此点不设预约",
  chooseTime: "选时间", noTimeChosen: "请选择时间", noSlots: "近三天没有可预约的名额。", bookFor: "为谁预约", nobodyChosen: "请至少选一人", book: "预约",
  move: "改约", moving: (t) => `正在改约 ${t}：请选新的采样点和时间，成功前原预约保留。`, keepBooking: "不改了", cancelBooking: "取消预约", seatNumber: (n) => `${n} 号`,
  bookingStates: { confirmed: "已确认", provisional: "待确认", contested: "名额冲突", cancelled: "已取消" },
  bookingHints: { provisional: "只有一家运营商记下，名额还可能失效。本页会自动更新。", contested: "故障后此名额被重复发放：请改约，或直接去采样。" },
  cancelledAtOne: "取消暂时只有一家运营商记下。请稍后再看：预约若重新出现，请再取消一次。",
  bookedTwice: "同一天有两个预约：请取消一个。", siteClosed: "采样点届时不再开放：请改约。", bookingsStale: "预约记录可能不是最新的。", bookingGone: "有一个待确认的预约查不到了：请重新预约。",
  bookingAway: "预约服务暂时用不了，不影响健康码。", bookingSent: "已提交，状态见上方",
  bookingCodes: { slot_full: "这个时间已约满，请另选", slot_closed: "这个时间已不能预约，请另选", already_booked: "当天已有预约，可以改约", booking_unknown: "没有找到这个预约", booking_ended: "这个预约已结束",
    too_many_changes: "改动次数太多，请直接去采样", booking_paused: "这一天暂停预约，请直接去采样", site_unlisted: "此点不设预约", scope_forbidden: "本机不能代此人预约：请用其登录条添加，或直接去采样" },
});

Object.assign(TEXTS.en, {
  walkIn: "You can be tested without a booking.", nearMe: "Find the nearest", positionStays: "Your position stays on this phone. The service learns only which counties you look at.",
  noPosition: "No position. Allow it, or choose a county",
  sitesOf: "Or choose a county", noSites: "No sites are published here", moreSites: "More sites", distance: (km) => km < 1 ? `about ${Math.round(km * 20) * 50 || 50} m` : `about ${km.toFixed(1)} km`,
  siteOpen: (t) => t ? `Open until ${t}` : "Open", siteShut: (t) => t ? `Opens ${t}` : "Closed", queueOf: (m, t) => `About ${m} min wait (${t})`, queueUnknown: "Queue unknown", walkInOnly: "Walk-in only",
  chooseTime: "Choose a time", noTimeChosen: "Choose a time first", noSlots: "No seats in the next three days.", bookFor: "For whom", nobodyChosen: "Choose somebody", book: "Book",
  move: "Move", moving: (t) => `Moving ${t}. Choose a site and a time; the old booking holds until then.`, keepBooking: "Keep it", cancelBooking: "Cancel", seatNumber: (n) => `No. ${n}`,
  bookingStates: { confirmed: "Confirmed", provisional: "Provisional", contested: "Seat given twice", cancelled: "Cancelled" },
  bookingHints: { provisional: "Only one carrier has it, so the seat may still be lost. This page keeps looking.", contested: "After a failure this seat was given twice. Move it, or just go." },
  cancelledAtOne: "Only one carrier has the cancellation so far. Look again later, and cancel once more if the booking is back.",
  bookedTwice: "Two bookings on one day. Please cancel one.", siteClosed: "The site is no longer open then. Please move it.", bookingsStale: "These bookings may be out of date.",
  bookingGone: "A provisional booking is no longer found. Please book again.", bookingAway: "Bookings cannot be reached now. Your code is not affected.", bookingSent: "Sent. Its state is shown above",
  bookingCodes: { slot_full: "That time is full. Choose another", slot_closed: "That time can no longer be booked. Choose another", already_booked: "There is a booking on that day. You can move it",
    booking_unknown: "The booking is not found", booking_ended: "The booking has ended", too_many_changes: "Too many changes. Just go", booking_paused: "That day cannot be booked. Just go",
    site_unlisted: "This site takes no bookings", scope_forbidden: "This phone cannot book for them. Add them with a slip of their own, or just go" },
});
