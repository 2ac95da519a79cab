import { ApiError } from '../../core/api/errors.ts'
import { type Checksum, checksumFor, checksumUrls } from './checksum.rules.ts'
import { redactedUrl } from './download.schema.ts'

/** Lists that are requested together; servers limit the connections of a client. */
const AT_ONCE = 4

function pathOf(url: string): string {
  const { pathname } = new URL(url)
  try {
    return decodeURIComponent(pathname)
  } catch {
    // A literal "%".
    return pathname
  }
}

/**
 * The published checksum of a file: from the list that the user specified, which must contain it, or from a list next
 * to the file. The names of those are guessed, so a server error for one of them does not fail the download.
 */
export async function findPublishedChecksum(
  { url, checksumUrl }: { url: string; checksumUrl: string | null },
  read: (url: string) => Promise<string | undefined>,
  log: (message: string) => void,
): Promise<Checksum | undefined> {
  const searchIn = async ({ address, of }: { address: string; of: 'file' | 'folder' }) => {
    const listPath = pathOf(address)
    const name = listPath.split('/').at(-1)
    try {
      return { name, checksum: checksumFor(pathOf(url), (await read(address)) ?? '', { of, listPath }) }
    } catch (error) {
      if (checksumUrl !== null || !(error instanceof ApiError)) throw error
      return { name, error }
    }
  }
  const lists = checksumUrl === null ? checksumUrls(url) : [{ address: checksumUrl, of: 'file' as const }]
  let failure: string | undefined
  for (let done = 0; done < lists.length; done += AT_ONCE) {
    const results = await Promise.all(lists.slice(done, done + AT_ONCE).map(searchIn))
    const found = results.find(({ checksum }) => checksum !== undefined)
    if (found !== undefined) {
      log(`Found the checksum in ${found.name}`)
      return found.checksum
    }
    const failed = results.flatMap(({ name, error }) => (error ? [`${name} could not be read: ${error.message}`] : []))
    failure ??= failed[0]
    if (failed.length === results.length) break
  }
  if (checksumUrl !== null)
    throw new ApiError('invalid_request', `${redactedUrl(checksumUrl)} contains no checksum for this file.`)
  if (failure !== undefined) log(failure)
  log('No published checksum was found: the file will not be verified')
  return undefined
}
