import { XMLParser } from 'fast-xml-parser'
import { failure } from '../failure.rules.ts'

export interface S3Entry {
  Key: string
  LastModified: string
  Size?: string
  VersionId?: string
  IsLatest?: string
}

interface Listing {
  Contents?: S3Entry[]
  Version?: S3Entry[]
  DeleteMarker?: S3Entry[]
  IsTruncated: string
  NextContinuationToken?: string
  NextKeyMarker?: string
  NextVersionIdMarker?: string
}

const parser = new XMLParser({
  parseTagValue: false,
  htmlEntities: true,
  // Each has two escaped quotation marks, which would count against the limit of entities.
  stopNodes: ['*.ETag'],
  isArray: name => ['Contents', 'Version', 'DeleteMarker'].includes(name),
})

/** Anything else must not pass for an empty bucket. */
export function parseListing(xml: string): Listing {
  const document = /<List(Bucket|Versions)Result/.test(xml) ? parser.parse(xml) : {}
  const listing: Listing | undefined = document.ListBucketResult ?? document.ListVersionsResult
  if (listing?.IsTruncated === undefined) throw failure('refused', 'this is not an S3 server')
  if (listing.IsTruncated === 'true' && !listing.NextContinuationToken && !listing.NextKeyMarker)
    throw failure('refused', 'the server sent an incomplete list')
  return listing
}

/** A short text in a response that may not be XML at all. */
export const fieldOf = (xml: string, name: string): string | undefined =>
  new RegExp(`<${name}(?: [^>]{0,200})?>([^<]{1,200})<`).exec(xml)?.[1]

const REASONS = new Map([
  ['InvalidAccessKeyId', 'the access key is unknown'],
  ['SignatureDoesNotMatch', 'the secret key is wrong'],
  ['NoSuchBucket', 'the bucket does not exist'],
  ['AccessDenied', 'access is denied'],
  ['RequestTimeTooSkewed', 'the clocks of this host and the server differ'],
  ['AuthorizationHeaderMalformed', 'the region is wrong'],
  ['PermanentRedirect', 'the bucket has another endpoint'],
])

export function s3Failure(status: number, xml: string): Error {
  const code = fieldOf(xml, 'Code') ?? `HTTP status ${status}`
  if (status === 507 || /Quota|StorageFull/.test(code)) return failure('full', code)
  const isTemporary = (status >= 500 && status !== 501) || status === 429 || code === 'RequestTimeout'
  const reason = REASONS.get(code) ?? [code, fieldOf(xml, 'Message')].filter(Boolean).join(': ')
  return failure(isTemporary ? 'unreachable' : 'refused', reason)
}
