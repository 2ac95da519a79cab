import type { Readable } from 'node:stream'

export interface DownloadOptions {
  /** Also allows servers in private networks, and this host itself. */
  allowPrivate: boolean
  signal: AbortSignal
}

export interface ContinueOptions extends DownloadOptions {
  /** Number of bytes that were already downloaded. */
  from: number
  /** The `version` of these bytes; undefined when it is not known. */
  version: string | undefined
  /** Called for received bytes. */
  onBytes: (count: number) => void
}

export interface Download {
  body: Readable
  /** The position of `body` in the file: 0 when the file changed, or when the server cannot continue. */
  position: number
  /** Size of the whole file; undefined when the server does not report it. */
  sizeBytes: number | undefined
  /** Identifies this version of the file; undefined when the server does not report one. */
  version: string | undefined
}

/**
 * Downloads files by HTTP and HTTPS. Throws `unavailable` for errors that may be temporary, and `invalid_request` for
 * others: the file does not exist, or its address is not allowed.
 */
export interface DownloadClient {
  open(url: string, options: ContinueOptions): Promise<Download>
  /** A small text file; undefined when it does not exist. The error has `details.isDenied` if the server refuses it. */
  text(url: string, options: DownloadOptions): Promise<string | undefined>
}
