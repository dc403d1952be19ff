package backup

import (
	"bytes"
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"net/url"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"strings"
	"time"
	"unicode"

	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/credentials"

	"qianma/cluster/problem"
)

// bucket stores backups under a prefix of an S3-compatible bucket. It is configured by the standard AWS environment
// variables.
type bucket struct {
	ctx       context.Context // the command's context
	client    *minio.Client
	transport *http.Transport
	name      string
	prefix    string        // ends with a slash, or is empty
	timeout   time.Duration // bounds one read, write, removal or listing
}

const (
	endpointVar      = "AWS_ENDPOINT_URL"
	regionVar        = "AWS_REGION"
	defaultRegionVar = "AWS_DEFAULT_REGION"
	styleVar         = "AWS_S3_ADDRESSING_STYLE"
	authorityVar     = "AWS_CA_BUNDLE"
	keyVar           = "AWS_ACCESS_KEY_ID"
	fileVar          = "AWS_SHARED_CREDENTIALS_FILE"
	profileVar       = "AWS_PROFILE"
	defaultEndpoint  = "https://s3.amazonaws.com"
	defaultRegion    = "us-east-1"
)

// openBucket returns a client for BUCKET/PREFIX. It sends no request.
func openBucket(ctx context.Context, where string) (*bucket, error) {
	name, prefix, _ := strings.Cut(where, "/")
	if prefix = strings.Trim(prefix, "/"); prefix != "" {
		prefix += "/"
	}
	u, err := url.Parse(cmp.Or(os.Getenv(endpointVar), defaultEndpoint))
	if err != nil || !isServerURL(u) {
		return nil, problem.New(problem.Invalid, endpointVar+" is no address of a server", "write it as https://HOST:PORT")
	}
	creds, err := loadCredentials()
	if err != nil {
		return nil, err
	}
	style, err := addressing(u.Hostname())
	if err != nil {
		return nil, err
	}
	tr, err := transport()
	if err != nil {
		return nil, err
	}
	c, err := minio.New(u.Host, &minio.Options{Creds: creds, Secure: u.Scheme == "https", Transport: tr, BucketLookup: style,
		Region: cmp.Or(os.Getenv(regionVar), os.Getenv(defaultRegionVar), defaultRegion), MaxRetries: maxAttempts})
	if err != nil {
		return nil, problem.Wrap(err, problem.Invalid, "there can be no S3 at "+u.Host, "correct "+endpointVar)
	}
	if name == "" {
		return nil, problem.New(problem.Invalid, "the address of the backups names no bucket", "write s3://BUCKET/PREFIX")
	}
	return &bucket{ctx, c, tr, name, prefix, bucketTimeout}, nil
}

// isServerURL reports whether u is an HTTP or HTTPS URL without a path or credentials.
func isServerURL(u *url.URL) bool {
	isHTTP := u.Scheme == "https" || u.Scheme == "http"
	return isHTTP && u.Host != "" && strings.Trim(u.Path, "/") == "" && u.User == nil
}

// addressing chooses between virtual-hosted and path-style URLs. The library detects that Amazon, Google and Aliyun
// need virtual hosts, but not that Tencent and Huawei do.
func addressing(host string) (minio.BucketLookupType, error) {
	switch os.Getenv(styleVar) {
	case "virtual":
		return minio.BucketLookupDNS, nil
	case "path":
		return minio.BucketLookupPath, nil
	case "", "auto":
		if strings.HasSuffix(host, ".myqcloud.com") || strings.HasSuffix(host, ".myhuaweicloud.com") {
			return minio.BucketLookupDNS, nil
		}
		return minio.BucketLookupAuto, nil
	}
	return 0, problem.New(problem.Invalid, styleVar+" is no way to address a bucket", "write virtual, path or auto")
}

// transport returns a transport that trusts the CAs in AWS_CA_BUNDLE, or else the system's CAs.
func transport() (*http.Transport, error) {
	tr, err := minio.DefaultTransport(true)
	path := os.Getenv(authorityVar)
	if err != nil || path == "" {
		return tr, err
	}
	tr.TLSClientConfig.RootCAs = x509.NewCertPool()
	if raw, err := os.ReadFile(path); err != nil || !tr.TLSClientConfig.RootCAs.AppendCertsFromPEM(raw) {
		return nil, problem.Wrap(err, problem.Invalid, "no certificate can be read from "+path, "set "+authorityVar+" to a PEM file with the server's CA")
	}
	return tr, nil
}

// bucketTimeout ends a stalled transfer, because the timer starts no new backup while the previous one runs.
const bucketTimeout = 15 * time.Minute

// maxAttempts limits the attempts of one request.
const maxAttempts = 5

// loadCredentials reads credentials from the environment, or from a file that only its owner can read.
func loadCredentials() (*credentials.Credentials, error) {
	if os.Getenv(keyVar) != "" {
		return credentials.NewEnvAWS(), nil
	}
	path := os.Getenv(fileVar)
	if home, err := os.UserHomeDir(); path == "" && err == nil {
		path = filepath.Join(home, ".aws", "credentials")
	}
	info, err := os.Stat(path)
	if err != nil {
		return nil, problem.Wrap(err, problem.Unauthenticated, "nobody says who writes to S3", "set "+keyVar+" and AWS_SECRET_ACCESS_KEY, or "+fileVar+" to a file with both")
	}
	if info.Mode().Perm()&0o077 != 0 {
		return nil, problem.New(problem.Unauthenticated, "others may read the keys in "+path, "chmod 600 "+path)
	}
	return credentials.NewFileAWSCredentials(path, os.Getenv(profileVar)), nil
}

func (b *bucket) String() string { return "s3://" + path.Join(b.name, b.prefix) }

func (b *bucket) Read(name string) ([]byte, error) {
	ctx, cancel := context.WithTimeout(b.ctx, b.timeout)
	defer cancel()
	o, err := b.client.GetObject(ctx, b.name, b.prefix+name, minio.GetObjectOptions{})
	if err != nil {
		return nil, b.translateError(err)
	}
	defer o.Close()
	raw, err := io.ReadAll(o)
	return raw, b.translateError(err)
}

// Write sends the whole body in one request, with a signed Content-MD5. Buckets with Object Lock require a checksum,
// and some servers reject chunked signatures.
func (b *bucket) Write(name string, raw []byte) error {
	ctx, cancel := context.WithTimeout(b.ctx, b.timeout)
	defer cancel()
	_, err := b.client.PutObject(ctx, b.name, b.prefix+name, bytes.NewReader(raw), int64(len(raw)),
		minio.PutObjectOptions{ContentType: "application/octet-stream", DisableMultipart: true, SendContentMd5: true, DisableContentSha256: true})
	return b.translateError(err)
}

func (b *bucket) Remove(name string) error {
	ctx, cancel := context.WithTimeout(b.ctx, b.timeout)
	defer cancel()
	return b.translateError(b.client.RemoveObject(ctx, b.name, b.prefix+name, minio.RemoveObjectOptions{}))
}

func (b *bucket) List(dir string) ([]file, error) {
	if dir != "" {
		dir += "/"
	}
	return withEitherListing(b, minio.ListObjectsOptions{Prefix: b.prefix + dir}, b.list)
}

// withEitherListing calls list with ListObjectsV2, and again with version 1 if the store lacks version 2.
func withEitherListing[T any](b *bucket, options minio.ListObjectsOptions, list func(minio.ListObjectsOptions) (T, error)) (T, error) {
	result, err := list(options)
	// Some stores refuse ListObjectsV2. Others answer without a continuation token, for which the library gives the same code.
	if minio.ToErrorResponse(err).Code == minio.NotImplemented {
		options.UseV1 = true
		result, err = list(options)
	}
	return result, b.translateError(err)
}

func (b *bucket) list(options minio.ListObjectsOptions) (out []file, err error) {
	ctx, cancel := context.WithTimeout(b.ctx, b.timeout)
	defer cancel()
	for o := range b.client.ListObjectsIter(ctx, b.name, options) {
		if o.Err != nil {
			return out, o.Err
		}
		if !strings.HasSuffix(o.Key, "/") {
			out = append(out, file{path.Base(o.Key), o.Size, o.LastModified})
		}
	}
	return out, ctx.Err() // the library reports no error when ctx truncates a listing
}

// contains reports whether the name of any file matches, at any depth. It skips empty files.
func (b *bucket) contains(matches func(name string) bool) (bool, error) {
	search := func(options minio.ListObjectsOptions) (bool, error) {
		ctx, cancel := context.WithTimeout(b.ctx, b.timeout)
		defer cancel()
		for o := range b.client.ListObjectsIter(ctx, b.name, options) {
			if o.Err != nil {
				return false, o.Err
			}
			if o.Size > 0 && matches(strings.TrimPrefix(o.Key, b.prefix)) {
				return true, nil
			}
		}
		return false, ctx.Err()
	}
	return withEitherListing(b, minio.ListObjectsOptions{Prefix: b.prefix, Recursive: true}, search)
}

// versioned reports whether the bucket has or had versioning, so that removed files may remain as versions.
func (b *bucket) versioned() bool {
	ctx, cancel := context.WithTimeout(b.ctx, requestTimeout)
	defer cancel()
	v, err := b.client.GetBucketVersioning(ctx, b.name)
	return err == nil && (v.Enabled() || v.Suspended())
}

// Take does nothing, because S3 has no lock that is released when its holder dies. Instead, pruning spares recent
// chunks, which may belong to a running backup.
func (b *bucket) Take() (io.Closer, error) { return io.NopCloser(nil), nil }

const bucketGrace = 24 * time.Hour

func (b *bucket) Grace() time.Duration { return bucketGrace }

// translateError converts an S3 error into a problem with a fix. The message never includes the signed request.
func (b *bucket) translateError(err error) error {
	if err == nil || b.ctx.Err() != nil {
		return errors.Join(err, b.ctx.Err())
	}
	if _, ok := errors.AsType[*tls.CertificateVerificationError](err); ok {
		return problem.Wrap(err, problem.Unauthenticated, "the certificate of the server of "+b.String()+" is not trusted",
			"set "+authorityVar+" to a PEM file with its CA, and use a name in "+endpointVar+" that the certificate has")
	}
	var response minio.ErrorResponse
	if !errors.As(err, &response) {
		return problem.Wrap(err, problem.Unavailable, "the server of "+b.String()+" does not answer", "look whether "+b.client.EndpointURL().Host+" is reached from here ("+endpointVar+"), then try again")
	}
	refuses := func(code problem.Code, fix string) error {
		return problem.New(code, fmt.Sprintf("the server of %s refuses: %s", b, reason(response)), fix)
	}
	switch status := response.StatusCode; {
	case response.Code == minio.NoSuchKey:
		return fs.ErrNotExist
	case response.Code == minio.NoSuchBucket:
		return problem.Wrap(err, problem.NotFound, "there is no bucket "+b.name, "make it, or name another one")
	case needsVirtualHost.MatchString(response.Code + " " + response.Message):
		return refuses(problem.Invalid, "set "+styleVar+"=virtual, which puts the bucket into the host name")
	case response.Code == "RequestTimeTooSkewed":
		return refuses(problem.Invalid, "set the clock of this machine")
	case status == http.StatusForbidden || status == http.StatusUnauthorized:
		return refuses(problem.Unauthenticated, "look at "+keyVar+", or at the file that "+fileVar+" names, and at the rights on the bucket; some servers need "+styleVar+"=virtual")
	case status < http.StatusInternalServerError && status != http.StatusRequestTimeout && status != http.StatusTooManyRequests:
		return refuses(problem.Invalid, "look at the bucket's name and settings, and at "+regionVar+" and "+styleVar)
	}
	return refuses(problem.Unavailable, "try again later")
}

// needsVirtualHost matches the errors of servers that reject path-style URLs.
var needsVirtualHost = regexp.MustCompile(`(?i)path.?style|virtual.?host|SecondLevelDomain`)

// reason formats a server's error as one line that is safe for a terminal.
func reason(response minio.ErrorResponse) string {
	words := strings.FieldsFunc(response.Code+": "+response.Message, func(r rune) bool { return r == ' ' || !unicode.IsPrint(r) })
	return fmt.Sprintf("%.300s", strings.Trim(strings.Join(words, " "), ": "))
}
