package produce

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"

	"github.com/kscope/kscope/internal/row/content"
)

// fromJSON sets a record from an object.
func (c *encoder) fromJSON(r *Record, l *line) (err error) {
	if remark := l.Text("remark"); remark == "aborted" || remark == "open" {
		return fmt.Errorf("the transaction of the record is %s, but a copy would count as committed; "+
			"kscope records --read-committed leaves it out, or remove the field remark to write it", remark)
	} else if remark != "" {
		c.notes.once(r.Line, "records with the remark %q become ordinary records", remark)
	}
	keySum, valueSum, sums := content.ParseChecksums(l.Text("checksum"))
	l.sums = sums
	r.origin, err = c.origin(l)
	if err != nil {
		return err
	}
	r.Headers, err = c.headers(l)
	if err != nil {
		return err
	}
	key, err := c.resolved(c.keys, r, l, keySum)
	if err != nil {
		return err
	}
	if key.shown == nil && key.isCopy && key.sum != "" && !key.hasNewBytes && !c.Verbatim {
		return fmt.Errorf("key was removed, but %s has its bytes; remove that too for no key, or add --verbatim to write them", key.member)
	}
	r.Key, r.origin.hasNewKey = key.original, key.isEdited || key.isRenamed()
	r.origin.hidesNewKey = key.sum == "" || key.isOnlyBytes() && sums == ""
	if err := c.parseValue(r, l, valueSum); err != nil {
		return err
	}
	if key.isNull() {
		r.Key, r.wanted = nil, nil
		return c.checkNullKey(key)
	}
	if r.wanted != nil && c.Target.mayCompact {
		return c.want(r, key)
	}
	r.Key, err = c.bytesOf(c.keys, r, key)
	if err != nil {
		return err
	}
	if !key.isCopy { // it can be converted, or only have lost its bytes
		isConverted := key.original != nil && !bytes.Equal(r.Key, key.original)
		r.origin.hasNewKey = (r.origin.hasNewKey || isConverted) && !sums.HasOriginal("key", r.Key)
	}
	return nil
}

func (c *encoder) parseValue(r *Record, l *line, sum content.Checksum) error {
	p := c.values
	f, err := c.resolved(p, r, l, sum)
	switch {
	case l.isTombstone() && f != nil && (f.isEdited && !isNull(f.shown) || f.hasNewBytes || f.isRenamed()):
		return errors.New(`value was edited, but the line has "tombstone":true`)
	case l.isTombstone() && sum == "" && !l.isWhole() && (!isNull(l.Object["value"]) || l.BytesMember("value") != ""):
		return errors.New(`the line has both a value and "tombstone":true; remove the fields that begin with value to delete the key, ` +
			"or tombstone to write the value")
	case l.isTombstone():
		if f != nil {
			f.json = nil // it is not stored
		}
		r.wanted = &wantedKey{isCopiedTombstone: sum == content.WasNull}
		return nil
	case err != nil:
		return err
	case f.isNull():
		r.wanted = &wantedKey{isCopiedTombstone: sum == content.WasNull, isBareNull: sum == "" && !c.Tombstones}
		return c.checkNullValue(f)
	case sum == content.WasNull:
		return errors.New("the record was a tombstone, so a value would bring its key back; " +
			"edit only the other lines, as with if .value then EDIT else . end in jq, or remove checksum to write the value")
	}
	r.isEdited = f.isEdited || f.isRenamed()
	r.Value, err = c.bytesOf(p, r, f)
	if err != nil {
		return err
	}
	return c.checkRewrite(f)
}

// resolved returns the key or the value of a line. It can return both a field and an error.
func (c *encoder) resolved(p *part, r *Record, l *line, sum content.Checksum) (*field, error) {
	f, err := l.field(p.name, sum)
	if err != nil {
		return nil, err
	}
	c.fields = append(c.fields, f)
	decode := c.decoderIn(c.originalTopic(p, r), p, r)
	if err := cmp.Or(f.checkNullNames(decode), c.resolve(f, decode)); err != nil {
		return f, err
	}
	if f.isEdited && f.sum == "" && f.member != "" { // either can be the new one
		return f, f.errDiffers()
	}
	isRepair := f.hasNewBytes && c.Schemas.Source != nil // checkCopy decodes it
	p.infoOf(r).isCorrupt = f.isCopy && !isNull(l.Object[p.name+"Error"]) && !isRepair
	return f, f.checkFields(func(original []byte) content.Field {
		if p.isKey {
			return content.Field{Result: c.plain.Key("", original, r.Headers)}
		}
		return content.Field{Result: c.plain.Value("", original, r.Headers)}
	})
}
