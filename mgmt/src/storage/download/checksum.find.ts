import { ApiError } from '../../core/api/errors.ts'
import { invalidField } from '../../core/api/invalid-field.ts'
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
 * to the file. Undefined only if the server has no list with it, and the file comes over HTTPS.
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
      const text = await read(address)
      return { name, isMissing: text === undefined, checksum: checksumFor(pathOf(url), text ?? '', { of, listPath }) }
    } catch (error) {
      if (checksumUrl !== null || !(error instanceof ApiError)) throw error
      return { name, error }
    }
  }
  const lists = checksumUrl === null ? checksumUrls(url) : [{ address: checksumUrl, of: 'file' as const }]
  const searched: Awaited<ReturnType<typeof searchIn>>[] = []
  for (let done = 0; done < lists.length; done += AT_ONCE) {
    const results = await Promise.all(lists.slice(done, done + AT_ONCE).map(searchIn))
    const found = results.find(({ checksum }) => checksum !== undefined)
    if (found !== undefined) {
      log(`Found the checksum in ${found.name}`)
      return found.checksum
    }
    searched.push(...results)
    if (results.every(({ error }) => error && !error.details?.isDenied)) break
  }
  if (checksumUrl !== null)
    throw new ApiError('invalid_request', `${redactedUrl(checksumUrl)} contains no checksum for this file.`)

  // Object stores deny access to what they do not have. Only on other servers does a denial show that a list exists.
  const reportsMissing = searched.some(({ isMissing }) => isMissing)
  const { name, error } = searched.find(({ error }) => error && (reportsMissing || !error.details?.isDenied)) ?? {}
  if (error) {
    const message = `${error.message} The checksum list ${name} could not be read, so the file cannot be verified.`
    throw new ApiError(error.code, message, { cause: error })
  }
  if (new URL(url).protocol === 'http:')
    throw invalidField('checksum', 'A download over plain HTTP needs a checksum, and the server has none. Enter one.')
  log('No published checksum was found: the file is only protected by HTTPS')
  return undefined
}
