package survey

var clientQuotas = &check{words: "quotas", operation: "DescribeConfigs"}

// quotas asks for the quotas of all users and client ids. They only explain a lag, so their lack is no finding.
func (s *survey) quotas() {
	n := s.any()
	if !n.isReady() {
		return
	}
	r, x, why := s.try(n, "DescribeClientQuotas", object{"components": []any{}})
	if code := s.errorIn(r); code != "" {
		why = new(refusal(clientQuotas, n, code))
	}
	s.unseenQuotas = nil
	if why != nil {
		s.unseenQuotas = []string{clientQuotas.words + " (" + why.reason + ")"}
		return
	}
	s.out.exchange(x)
}
