import { z } from 'zod'
import { Description, Id, Name, wantedProject } from '../../core/api/common.schema.ts'
import { open, refersTo } from '../../core/api/field-marks.ts'
import { parseChecksum } from './checksum.rules.ts'
import { CloudImage } from './cloud-images.schema.ts'

/** True for the URL of a file on a web server. */
const isWebUrl = (text: string): boolean => URL.canParse(text) && /^https?:$/.test(new URL(text).protocol)

export const WebAddress = z
  .string()
  .trim()
  .max(4000)
  .refine(isWebUrl, 'enter a URL that begins with https:// or http://')

export const Checksum = z
  .string()
  .max(400)
  .refine(text => parseChecksum(text) !== undefined, 'write a SHA-256 (64 digits) or SHA-512 (128 digits)')

export const ImageImport = z.strictObject({
  name: open(Name),
  ...wantedProject,
  url: open(WebAddress).meta({ description: 'HTTPS or HTTP' }),
  checksum: open(Checksum).optional().meta({
    description:
      'SHA-256 or SHA-512; by default, a checksum published next to the file is used. HTTP needs one of them',
  }),
  checksumUrl: open(WebAddress).optional().meta({
    description: 'URL of a checksum list that includes the file',
  }),
  poolId: refersTo('pools', Id).optional().meta({ description: 'by default, the pool "local" of the responding host' }),
  description: open(Description).default(''),
})
export type ImageImport = z.infer<typeof ImageImport>

/** The source of an upload that the host downloads, as stored with it. */
export const DownloadSource = z.strictObject({
  url: z.string(),
  checksumUrl: z.string().nullable(),
  sha512: z.string().nullable(),
  /** The version of the file that the downloaded bytes belong to. */
  version: z.string().nullable(),
  imageId: Id,
  requestor: z.string(),
  /** The VM to create from it, as requested; without it, it becomes an image. */
  vm: z.record(z.string(), z.unknown()).optional(),
})
export type DownloadSource = z.infer<typeof DownloadSource>

/** All users can read the catalogue, so its URLs must not have secrets. */
const PublicAddress = WebAddress.refine(
  url => !isWebUrl(url) || publicUrl(url) !== undefined,
  'enter a URL without a user, a password or a query',
)
const Catalogue = z
  .array(
    CloudImage.extend({ title: z.string().trim().min(1).max(100), url: PublicAddress, checksumUrl: PublicAddress }),
  )
  .max(50)
  .refine(images => new Set(images.map(({ name }) => name.toLowerCase())).size === images.length, 'use each name once')

export const DownloadSettings = z.strictObject({
  allowPrivateAddresses: z
    .boolean()
    .meta({ description: 'allows downloads from private networks, from this host, and from metadata services' }),
  cloudImages: Catalogue.optional().meta({
    description: 'replaces the built-in catalogue unless it is empty; unchanged when absent',
  }),
})
export type DownloadSettings = z.infer<typeof DownloadSettings>

/** A URL without user, password and query, which may contain secrets. */
export function redactedUrl(url: string): string {
  const { origin, pathname } = new URL(url)
  return `${origin}${pathname}`
}

/** The normal form of a URL that cannot contain a secret; undefined for any other. */
export const publicUrl = (url: string): string | undefined =>
  new URL(url).href === redactedUrl(url) ? redactedUrl(url) : undefined
