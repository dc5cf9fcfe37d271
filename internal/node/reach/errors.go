package reach

import (
	"crypto/tls"
	"errors"
	"net"

	"github.com/kscope/kscope/client"
	"github.com/kscope/kscope/internal/node/readonly"
)

// IsPermanent reports whether another attempt would end with the same error.
func IsPermanent(err error) bool {
	missing, isName := errors.AsType[*net.DNSError](err)
	_, isForbidden := errors.AsType[forbidden](err)
	_, isLogin := errors.AsType[*client.AuthError](err)
	return isName && missing.IsNotFound || isForbidden || isLogin || errors.Is(err, readonly.ErrNotSent)
}

// forbidden is an error of MayConnect.
type forbidden struct{ error }

// IsAboutCredentials reports whether an attempt to connect has failed although the broker has answered.
func IsAboutCredentials(err error) bool {
	failure, ok := errors.AsType[*client.Error](err)
	_, isCertificate := errors.AsType[*tls.CertificateVerificationError](err)
	op, isOp := errors.AsType[*net.OpError](err)
	return ok && failure.Step == client.Authenticate || isCertificate || isOp && op.Op == "remote error" // an alert of TLS
}
