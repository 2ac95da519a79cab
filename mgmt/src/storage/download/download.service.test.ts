import { createHash, randomBytes } from 'node:crypto'
import { describe, expect, it } from 'vitest'
import { testCore } from '../../testing/core.ts'
import { fileServer, type ServedFile } from '../../testing/file-server.ts'
import { loseQuorum } from '../../testing/lose-quorum.ts'
import { testStorage, tinyIso } from '../../testing/storage.ts'
import { ImageImport } from './download.schema.ts'

const who = { name: 'tester' }
const MIB = 1024 * 1024
const digest = (content: Buffer, algorithm = 'sha256') => createHash(algorithm).update(content).digest('hex')

async function stage(paths: Record<string, ServedFile | string>, options = { allow: true }) {
  const server = await fileServer(paths)
  const t = await testStorage()
  if (options.allow) await t.storage.downloads.change({ allowPrivateAddresses: true }, 0)
  const begin = async (path: string, fields: Partial<ImageImport> = {}) =>
    await t.storage.downloads.begin(ImageImport.parse({ name: 'image', url: `${server.url}${path}`, ...fields }), who)
  return {
    server,
    t,
    begin,
    async get(path: string, fields: Partial<ImageImport> = {}) {
      const { task, imageId } = await begin(path, fields)
      return { imageId, ended: await t.core.tasks.wait(task.id) }
    },
    async left() {
      return [...(await t.storage.uploads.list()), ...(await t.pool.listUploadIds())]
    },
    async [Symbol.asyncDispose]() {
      await t[Symbol.asyncDispose]()
      await server[Symbol.asyncDispose]()
    },
  }
}

const text = (content: string): ServedFile => ({ content: Buffer.from(content) })
const says = (task: { log: { message: string }[] }) => task.log.map(line => line.message).join('\n')

describe('a download', () => {
  it('becomes an image, verified with the published checksum, also after redirects', async () => {
    const content = tinyIso(3 * MIB)
    await using s = await stage({
      '/latest/a.iso': '/v1/a%20b.iso',
      '/v1/a%20b.iso': { content },
      '/latest/SHA512SUMS': text(`${digest(content, 'sha512')}  a.iso\n`),
    })
    const { ended, imageId } = await s.get('/latest/a.iso')
    expect(ended).toMatchObject({ status: 'succeeded', progress: { done: content.length, unit: 'bytes' } })
    expect(says(ended)).toContain('SHA512SUMS')
    const { state } = s.t.storage.images.view(await s.t.storage.images.get(imageId))
    expect(state).toMatchObject({ kind: 'iso', sha256: digest(content), sizeBytes: content.length })
    expect(await s.left()).toEqual([])
  })

  it.each([
    ['checksum', { checksum: 'a'.repeat(128) }, 'SHA-512'],
    ['list', { checksumUrl: '/SUMS' }, 'SHA-256'],
  ])('that is not what its %s says leaves nothing', async (_, fields, word) => {
    await using s = await stage({ '/a.iso': { content: tinyIso() }, '/SUMS': text(`${'b'.repeat(64)}  a.iso`) })
    const checksumUrl = 'checksumUrl' in fields ? `${s.server.url}${fields.checksumUrl}` : undefined
    const { ended } = await s.get('/a.iso', { ...fields, ...(checksumUrl && { checksumUrl }) })
    expect(ended).toMatchObject({ status: 'failed', error: { code: 'verification_failed' } })
    expect(ended.error?.message).toContain(word)
    expect(await s.left()).toEqual([])
  })

  it('continues after a lost connection, and starts again when the file has changed', async () => {
    const [old, now] = [randomBytes(MIB), randomBytes(MIB)]
    const served: ServedFile = { content: old, breaks: [300_000], etag: '"1"' }
    await using s = await stage({ '/a.img': served })
    const { ended } = await s.get('/a.img', { name: 'one', checksum: digest(old) })
    expect(ended.status).toBe('succeeded')
    expect(s.server.asked).toContainEqual(expect.stringMatching(/^\/a.img bytes=[1-9]\d+- "1"$/))

    served.breaks = [300_000]
    const second = await s.begin('/a.img', { name: 'two', checksum: digest(now) })
    await expect.poll(() => served.breaks).toEqual([])
    Object.assign(served, { content: now, etag: '"2"' })
    expect((await s.t.core.tasks.wait(second.task.id)).status).toBe('succeeded')
  })

  it('works with servers that cannot continue, or do not report the length of a file', async () => {
    const content = randomBytes(MIB)
    await using s = await stage({
      '/simple.img': { content, isSimple: true, breaks: [1000] },
      '/chunked.img': { content, isChunked: true },
    })
    for (const name of ['simple', 'chunked']) {
      expect((await s.get(`/${name}.img`, { name, checksum: digest(content) })).ended.status, name).toBe('succeeded')
    }
  })

  it('continues after the service was killed', async () => {
    const content = randomBytes(MIB)
    const served: ServedFile = { content, breaks: [400_000, 0, 0, 0, 0] }
    await using s = await stage({ '/a.img': served })
    const { imageId } = await s.begin('/a.img', { checksum: digest(content) })
    await expect.poll(async () => (await s.t.storage.uploads.list())[0]?.config.sizeBytes).toBe(MIB)
    const [upload] = await s.t.storage.uploads.list()
    await expect.poll(() => s.t.pool.uploadOffset(upload?.id ?? '')).toBeGreaterThan(0)
    expect(upload && (await s.t.storage.uploads.view(upload))).toMatchObject({
      sizeBytes: MIB,
      download: { from: `${s.server.url}/a.img`, taskId: expect.any(String) },
    })
    served.breaks = []
    await s.t.core.tasks.close(5_000)
    const next = testCore()
    await s.t.storage.close()
    const quorum = loseQuorum(s.t.core)
    const second = await s.t.restart({ ...s.t.core, tasks: next.tasks })
    expect(quorum.failing()).toEqual(['interrupted-downloads'])
    quorum.restore()
    await expect.poll(async () => (await s.t.records.images.get(imageId))?.phase).toBe('ready')
    expect(s.server.asked).toContainEqual(expect.stringMatching(/^\/a.img bytes=[1-9]\d+-$/))
    await second.close()
    await next.close()
  })

  it('of one part of a split disk is refused by its URL, whatever the image is called', async () => {
    await using s = await stage({ '/web-f002.vmdk': { content: Buffer.alloc(4096, 1) } })
    const { ended } = await s.get('/web-f002.vmdk', { name: 'data', checksum: digest(Buffer.alloc(4096, 1)) })
    expect(ended.error?.message).toContain('one part of a split disk')
  })

  it('over plain HTTP is refused without a checksum, before the file is requested', async () => {
    await using s = await stage({ '/a.iso': { content: tinyIso() }, '/latest.iso': '/a.iso' })
    for (const path of ['/a.iso', '/latest.iso'])
      expect((await s.get(path)).ended.error?.message).toContain('needs a checksum')
    expect(s.server.asked.filter(line => /^\/\w+\.iso(\s|$)/.test(line))).toEqual([])
    expect(await s.left()).toEqual([])
  })

  it('is cancelled, and leaves nothing behind', async () => {
    await using s = await stage({ '/a.img': { content: randomBytes(MIB), breaks: [5000, 0, 0, 0, 0] } })
    const { task } = await s.begin('/a.img', { checksum: 'a'.repeat(64) })
    await expect.poll(async () => (await s.t.storage.uploads.list())[0]?.config.sizeBytes).toBe(MIB)
    s.t.core.tasks.cancel(task.id)
    expect((await s.t.core.tasks.wait(task.id)).status).toBe('cancelled')
    expect(await s.left()).toEqual([])
  })

  it('reports why it cannot start, and leaves nothing behind', async () => {
    await using s = await stage({
      '/loop': '/loop',
      '/ftp': 'ftp://127.0.0.1/x',
      '/page': text('<!doctype html>Log in'),
    })
    const reasonFor = async (path: string) => {
      const { ended } = await s.get(path, { checksum: digest(Buffer.from('<!doctype html>Log in')) })
      return ended.error?.message
    }
    expect(await reasonFor('/none.img')).toContain('no such file')
    expect(await reasonFor('/loop')).toContain('redirects')
    expect(await reasonFor('/ftp')).toContain('unsupported protocol (ftp:)')
    expect(await reasonFor('/page')).toContain('web page')
    expect(await s.left()).toEqual([])
  })

  it('from this host is refused until an administrator allows it, before any request is sent', async () => {
    await using s = await stage({ '/a.iso': { content: tinyIso() } }, { allow: false })
    const { ended } = await s.get('/a.iso')
    expect(ended.error).toMatchObject({
      code: 'invalid_request',
      message: expect.stringContaining('Settings → Downloads'),
    })
    expect(s.server.asked).toEqual([])
    expect(await s.left()).toEqual([])
  })
})
