import { PassThrough, Readable } from 'node:stream'
import { afterEach, expect, it, vi } from 'vitest'
import { ApiError } from '../../core/api/errors.ts'
import { testStorage, tinyIso } from '../../testing/storage.ts'
import { ImageImport } from './download.schema.ts'
import { readText } from './download.text.ts'

afterEach(() => void vi.useRealTimers())

const FOLDER = 'https://files.example/a'

/**
 * Downloads from a simulated server, which has one ISO under every name, and these texts. Nothing leaves this process.
 */
async function download(fileName: string, texts: Record<string, string | Error>, fields: Partial<ImageImport> = {}) {
  const content = tinyIso()
  const bodies: Readable[] = []
  await using t = await testStorage({
    downloads: {
      async open() {
        const body = new PassThrough()
        body.write(content)
        if (fileName !== 'huge.iso') body.end()
        bodies.push(body)
        const sizeBytes = fileName === 'huge.iso' ? 2 ** 60 : content.length
        return { body, position: 0, sizeBytes, version: undefined }
      },
      async text(url) {
        const found = texts[url.slice(FOLDER.length + 1)]
        if (found instanceof Error) throw found
        return found
      },
    },
  })
  const input = ImageImport.parse({ name: 'image', url: `${FOLDER}/${fileName}`, ...fields })
  const { task } = await t.storage.downloads.begin(input, { name: 'tester' })
  return { ended: await t.core.tasks.wait(task.id), bodies }
}

it('a file whose name contains a literal "%" is downloaded', async () => {
  expect((await download('100%.iso', {})).ended.status).toBe('succeeded')
})

it('the checksum of the only other file in the folder is not used for it', async () => {
  const { ended } = await download('b.iso', { SHA256SUMS: `${'a'.repeat(64)}  a.iso\n` })
  expect(ended.status).toBe('succeeded')
})

it.each(['sha256sums', 'CHECKSUM', 'a.iso.sha256sum'])('the list %s is found', async name => {
  const { ended } = await download('a.iso', { [name]: `${'a'.repeat(64)}  a.iso\n` })
  expect(ended.error?.code).toBe('verification_failed')
})

const DENIED = new ApiError('invalid_request', 'The server denied access.', { details: { isDenied: true } })

it.each([
  ['SHA256SUMS', new ApiError('unavailable', 'The server returned 503.')],
  ['sha512sums', new ApiError('invalid_request', 'It redirects in a loop.')],
  ['CHECKSUM', DENIED],
])('an unreadable %s ends the download', async (name, error) => {
  const { ended, bodies } = await download('a.iso', { [name]: error })
  expect([ended.error?.message, bodies]).toEqual([expect.stringContaining(`${name} could not be read`), []])
  expect((await download('a.iso', { [name]: error }, { checksumUrl: `${FOLDER}/${name}` })).ended.status).toBe('failed')
})

it('a server that denies access to every other name has no list', async () => {
  expect((await download('a.iso', new Proxy({}, { get: () => DENIED }))).ended.status).toBe('succeeded')
})

it('secrets in the URL of a list are not shown', async () => {
  const { ended } = await download('a.iso', {}, { checksumUrl: `${FOLDER}/SUMS?token=secret` })
  expect(ended.error?.message).toBe(`${FOLDER}/SUMS contains no checksum for this file.`)
})

it('the connection is closed when there is no space for the file', async () => {
  const { ended, bodies } = await download('huge.iso', {})
  expect(ended.error?.code).toBe('no_space')
  expect(bodies.map(body => body.destroyed)).toEqual([true])
})

it('downloading an endless list is aborted', async () => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] })
  const text = expect(readText(new Readable({ read() {} }))).rejects.toMatchObject({ code: 'unavailable' })
  vi.advanceTimersByTime(30_000)
  await text
})
