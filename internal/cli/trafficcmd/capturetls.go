package trafficcmd

import (
	"fmt"
	"io"

	"github.com/kscope/kscope/capture/tls"
)

// openKeyLog reads a file with TLS secrets. The file stays open, because a program may
// still be writing it.
func (a *app) openKeyLog(name string, keys *tls.KeyLog) (io.Closer, error) {
	file, err := a.Open(name)
	if err != nil {
		return nil, err
	}
	if err := keys.Follow(file); err != nil {
		return file, fmt.Errorf("%s: %w", name, err)
	}
	if keys.Len() == 0 {
		a.Note("%s has no TLS secrets; lines look like CLIENT_RANDOM <hex> <hex>", name)
	}
	return file, nil
}
