package traffic

// Tick calls the tickers, so that tests need not wait for that.
func (f *Feed) Tick() { f.tick() }
