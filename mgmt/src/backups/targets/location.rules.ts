import { POOL_DIRECTORY } from '../../storage/pools/directory.rules.ts'
import type { BackupLocation } from './target.schema.ts'

/** Addresses of backup targets. Pure, and shared with the UI. */

export const USB_DIRECTORY = 'limiquantix-backups'

/** The origin of an S3 server, with HTTPS unless another scheme is given. Undefined for anything more or less. */
export function originOf(text: string): string | undefined {
  const url = URL.parse(text.includes('://') ? text : `https://${text}`)
  if (url === null || !/^https?:$/.test(url.protocol)) return undefined
  return url.href.replace(/\/+$/, '') === url.origin ? url.origin : undefined
}

/** Amazon, Backblaze and Wasabi have the region in their host names. Most other servers accept Amazon's first. */
export const regionOf = (endpoint: string): string =>
  /^https?:\/\/s3[.-](?:dualstack\.)?([a-z]{2}(?:-[a-z]+)+-\d+)\./.exec(endpoint)?.[1] ?? 'us-east-1'

export const trimSlashes = (path: string): string => path.split('/').filter(Boolean).join('/')

/** For S3, in the form that restic takes. */
export function addressOf(location: BackupLocation, poolName = 'Pool'): string {
  if (location.type === 'pool') return `${poolName}: /${POOL_DIRECTORY}`
  if (location.type === 'usb') return `USB: ${location.drives.map(({ name }) => name).join(', ')}`
  if (location.type === 'nfs') return `${location.server}:/${trimSlashes(`${location.path}/${location.directory}`)}`
  if (location.type === 'smb') return `${location.share}/${location.directory}`
  return `s3:${location.endpoint}/${trimSlashes(`${location.bucket}/${location.prefix}`)}`
}
