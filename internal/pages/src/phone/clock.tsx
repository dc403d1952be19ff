import { useEffect, useState } from "preact/hooks";

/** The province's time. A clock that moves is hard to pass off with a screenshot. */
export function Clock() {
  const [now, setNow] = useState(time.now());
  useEffect(() => {
    const timer = setInterval(() => setNow(time.now()), 1000);
    return () => clearInterval(timer);
  }, []);
  return (
    <p class="clock" aria-hidden="true">
      {civilDay(now)} <strong>{clock(now, "second")}</strong>
    </p>
  );
}
