package messages

import (
	"encoding/json/v2"
	"fmt"
	"time"

	"qianma/internal/domain/identity"
	"qianma/internal/domain/moment"
)

// A person has at most one message on each topic. The id of a contact search is a topic too.
const (
	topicCode = "code"
	topicTest = "test"
)

// state is what has become of a message. The values are stored, and GET /v1/messages counts by them.
type state string

const (
	waiting     state = "waiting"
	sent        state = "sent"
	noTelephone state = "no_telephone" // it is still sent if a list or an application gives a number within its lifetime
	failed      state = "failed"
	omitted     state = "omitted" // the person is synthetic or erased
)

const (
	// lifetime is how long delivery is tried.
	lifetime = 24 * time.Hour
	// The pause between two attempts is a quarter of the message's age, within these bounds.
	minRetryPause = 5 * time.Second
	maxRetryPause = 15 * time.Minute
)

// content is what a message says. Without a colour, it asks for a test.
type content struct {
	Colour  string `json:"colour,omitzero"`
	Managed bool   `json:"managed,omitzero"`
	TestBy  int64  `json:"test_by,omitzero"`
}

var plainGreen = content{Colour: "green"}

// message is a row of the outbox. Times are Unix milliseconds.
type message struct {
	Key    string          `json:"-"`
	ID     string          `json:"id"`
	Person identity.Person `json:"person,omitzero"`
	News   content         `json:"news"`
	// Office is the office that made the search or the restriction.
	Office  string `json:"office,omitzero"`
	State   state  `json:"state"`
	At      int64  `json:"at"`                // when this display noticed the news
	NextTry int64  `json:"next_try,omitzero"` // 0: the state is final
	// After is the At of the last earlier message on the topic that was sent, or 0.
	After int64 `json:"after,omitzero"`
}

// makesRedundant reports whether another display's message makes it needless to send local. The ids differ if the
// displays have seen different colours before. Equal news then suffices, unless the person has had other news since.
func (m *message) makesRedundant(local *message) bool {
	if m == nil || m.News != local.News {
		return false
	}
	return m.ID == local.ID || m.At > local.After
}

func (m *message) age(now int64) time.Duration { return time.Duration(now-m.At) * time.Millisecond }

func (m *message) isOfSearch() bool { return m.News == content{} }

func (m *message) reportsRestriction() bool { return m.News.Colour != "" && m.News != plainGreen }

// setOutcome sets the state, and plans the next attempt if there is to be one.
func (m *message) setOutcome(s state, now int64) {
	m.State, m.NextTry = s, 0
	if mayRetry := s == waiting || s == noTelephone; mayRetry && m.age(now) < lifetime {
		m.NextTry = now + min(max(m.age(now)/4, minRetryPause), maxRetryPause).Milliseconds()
		return
	}
	if s == waiting {
		m.State = failed
	}
	if m.isOfSearch() { // from now on it is only counted
		m.Person = identity.Person{}
	}
}

// payload is the body of a request to the gateway.
type payload struct {
	Type      string    `json:"type"`
	Timestamp time.Time `json:"timestamp"`
	Data      struct {
		Person          identity.Person `json:"person"`
		Phone           string          `json:"phone"`
		Name            string          `json:"name,omitzero"`
		Colour          string          `json:"colour,omitzero"`
		UnderManagement bool            `json:"under_management,omitzero"`
		TestBy          time.Time       `json:"test_by,omitzero"`
		Text            string          `json:"text"`
	} `json:"data"`
}

var colourWords = map[string]string{"green": "绿码", "yellow": "黄码", "orange": "橙码", "red": "红码"}

func (m *message) encode(to recipient) ([]byte, error) {
	p := payload{Type: "test.required", Timestamp: time.UnixMilli(m.At).UTC()}
	p.Data.Person, p.Data.Phone, p.Data.Name = m.Person, to.phone, to.maskedName
	switch {
	case m.News.Colour != "":
		word := colourWords[m.News.Colour]
		if m.News.Managed {
			word += "（纳入管理）"
		}
		p.Type, p.Data.Colour, p.Data.UnderManagement = "code.changed", m.News.Colour, m.News.Managed
		p.Data.Text = fmt.Sprintf("%s的健康码已变为%s，请打开健康码查看。", to.subject(), word)
	case m.News.TestBy != 0:
		p.Data.TestBy = time.UnixMilli(m.News.TestBy).UTC()
		p.Data.Text = fmt.Sprintf("%s需要在 %s 前做核酸检测，请打开健康码查看。", to.subject(), p.Data.TestBy.In(moment.Zone).Format("01-02 15:04"))
	default:
		p.Data.Text = to.subject() + "需要尽快做核酸检测，请打开健康码查看。"
	}
	return json.Marshal(&p)
}
