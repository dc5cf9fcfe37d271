# docker build -t kscope:local .
FROM golang:1.27 AS build
WORKDIR /src
COPY go.mod go.sum ./
RUN go mod download
COPY . .
# The program must be static, because the image has no C library.
ENV CGO_ENABLED=0
RUN make build

FROM scratch
# Go has no authorities of its own, and hosted brokers have public certificates.
COPY --from=build /etc/ssl/certs/ca-certificates.crt /etc/ssl/certs/ca-certificates.crt
COPY --from=build /src/LICENSE /LICENSE
COPY --from=build /src/kscope /kscope
USER 65532:65532
ENTRYPOINT ["/kscope"]
