package proxy

import (
	"fmt"
	"slices"
	"strconv"

	"github.com/kscope/kscope/catalog"
	"github.com/kscope/kscope/message"
	"github.com/kscope/kscope/schema"
	"github.com/kscope/kscope/tape"
)

// apiVersionsKey is the key of the API in whose responses brokers offer versions.
const apiVersionsKey = 18

// addressed returns an API if clients connect to addresses in its responses.
func (p *Proxy) addressed(key int) (api catalog.API, ok bool) {
	api, err := p.codec.Catalog.API(key)
	if err != nil || p.opts.KeepAddresses {
		return api, false
	}
	return api, slices.ContainsFunc(p.codec.Catalog.Addresses(api.Response.Name), func(a catalog.Address) bool {
		return a.Proxy == catalog.RewriteAddress || a.Proxy == catalog.HideAddress
	})
}

// newest returns the newest version of an API whose responses the proxy can read, or -1.
func (p *Proxy) newest(api catalog.API) int16 {
	v := api.Response.Versions().Hi
	for ; v >= 0; v-- {
		if _, err := p.codec.APISpec(api.Key, v, schema.Response); err == nil {
			break
		}
	}
	return v
}

// lower returns a response of ApiVersions that offers only versions in which the proxy can
// replace addresses. Clients use the highest version that both sides support.
func (p *Proxy) lower(spec *message.Spec, response []byte) ([]byte, error) {
	t := &tape.Tape{}
	spec.Read(t, response, message.Frame, nil)
	if t.Err != nil {
		return response, nil // for the client to judge
	}
	var edits []tape.Edit
	for offer := range t.Body().Get("ApiKeys").Elements() {
		api, ok := p.addressed(int(offer.Get("ApiKey").Int()))
		if !ok {
			continue
		}
		highest, _ := offer.Get("MaxVersion").Ref()
		newest := int64(p.newest(api))
		if t.Int(highest) <= newest || offer.Get("MinVersion").Int() > newest {
			continue // in the second case, noticeUnknown reports the clients that use it
		}
		edits = append(edits, edit(t, highest, strconv.FormatInt(newest, 10)))
		p.notice("lowered "+api.Name, fmt.Sprintf("a broker offers %s up to v%d; clients are offered v%d, the newest in which the proxy can replace addresses",
			api.Name, t.Int(highest), newest))
	}
	if len(edits) == 0 {
		return response, nil
	}
	return t.ReplaceAll(nil, edits)
}

// noticeUnknown reports a request in a version that the catalog lacks, if its API has addresses.
func (p *Proxy) noticeUnknown(v apiVersion) {
	if api, ok := p.addressed(int(v.key)); ok {
		p.notice("unknown "+api.Name, fmt.Sprintf("a client uses %s v%d, in which the proxy cannot replace addresses; it may connect to brokers directly",
			api.Name, v.version))
	}
}

// notice calls Options.Notice for the first text about a subject.
func (p *Proxy) notice(subject, text string) {
	if _, told := p.noticed.LoadOrStore(subject, true); !told && p.opts.Notice != nil {
		p.opts.Notice(text)
	}
}
