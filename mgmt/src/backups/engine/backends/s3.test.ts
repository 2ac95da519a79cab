import { once } from 'node:events'
import { type IncomingMessage, request, type ServerResponse } from 'node:http'
import { createServer } from 'node:https'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { pipeline } from 'node:stream'
import { afterAll, beforeAll, beforeEach, describe, expect, it, onTestFinished } from 'vitest'
import { type S3Server, startS3Server, UNLIMITED } from '../../../../../tests/lib/s3-server.ts'
import { resticCommand } from '../../../system/restic.ts'
import { testCa } from '../../../testing/authority.ts'
import { MIB, NEVER, restoredDigest, TestDisk } from '../../../testing/backups/disk.ts'
import { type LocalEngine, localEngine } from '../../../testing/backups/local-engine.ts'
import { backendOf, cheapRepository, failed, PASSPHRASE } from '../../../testing/backups/repository.ts'
import { freePort } from '../../../testing/ports.ts'
import type { BackupEngine, S3Location } from '../engine.driver.ts'
import { s3Backend } from './s3.ts'
import { s3Client } from './s3-client.ts'

const DAY_MS = 86_400_000

let local: LocalEngine
let engine: BackupEngine
let server: S3Server
let ca: Awaited<ReturnType<typeof testCa>>
let plain: S3Location
let locked: S3Location
let disk: TestDisk

beforeAll(async () => {
  ;[local, ca] = [await localEngine(), await testCa()]
  server = await startS3Server()
  engine = local.engine
  plain = await server.createBucket('plain')
  locked = { ...(await server.createBucket('locked', { objectLock: true })), lockDays: 2 }
}, 400_000)
afterAll(() => Promise.all([local.close(), server.stop()]))
beforeEach(async ({ task }) => {
  const prefix = `site (é) +1/${task.id}`
  ;[plain, locked] = [
    { ...plain, prefix },
    { ...locked, prefix },
  ]
  disk = await TestDisk.create(local.directory, 4 * MIB, MIB)
})

const at = (location: S3Location) => ({ location, passphrase: PASSPHRASE })
const namesIn = async (location: S3Location, pageSize?: number) =>
  (await Array.fromAsync((await s3Backend(location, UNLIMITED, pageSize)).list(''), ({ name }) => name)).sort()

/** The location behind a TLS proxy, which passes on the requests for which `intercept` returns nothing. */
async function behindProxy(location: S3Location, intercept: (from: IncomingMessage, to: ServerResponse) => unknown) {
  const proxy = createServer(
    { key: ca.server.key, cert: ca.server.certificate + ca.issuing.certificate },
    (from, to) => {
      if (intercept(from, to)) return
      const onward = request(
        location.endpoint,
        { method: from.method, path: from.url, headers: from.headers },
        response => pipeline(response, to.writeHead(response.statusCode ?? 502, response.headers), () => {}),
      )
      pipeline(
        from,
        onward.on('error', () => to.destroy()),
        () => {},
      )
    },
  )
  await once(proxy.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => proxy.close().closeAllConnections())
  const endpoint = `https://127.0.0.1:${(proxy.address() as AddressInfo).port}`
  return at({ ...location, endpoint, caCertificate: ca.root.certificate })
}
const isUpload = ({ method, url }: IncomingMessage, folder: string) => method === 'PUT' && url?.includes(`/${folder}/`)

describe('a bucket', () => {
  it('works through TLS with a private CA, and through failures of the server', async () => {
    const faults = [(to: ServerResponse) => to.writeHead(503).end(), (to: ServerResponse) => to.destroy()]
    const repository = await behindProxy(plain, (from, to) => isUpload(from, 'data') && faults.shift()?.(to))
    await expect(engine.probe(at({ ...repository.location, caCertificate: undefined }), NEVER)).rejects.toThrow(
      'not issued by a CA',
    )
    await engine.init(repository, NEVER)
    const { id } = await disk.backUp(engine, repository)
    expect(faults).toEqual([])
    expect(await local.dumpedDigest(at(plain), id)).toBe(disk.digest)
    expect(await restoredDigest(local.host('blank'), repository, id)).toBe(disk.digest)
    expect(await namesIn(plain, 2)).toEqual(await namesIn(plain))
  })

  it('says what is wrong with its settings', async () => {
    const cases: [Partial<S3Location>, string][] = [
      [{ accessKeyId: 'other' }, 'the access key is unknown'],
      [{ secretAccessKey: 'other' }, 'the secret key is wrong'],
      [{ bucket: 'other' }, 'the bucket does not exist'],
      [{ lockDays: 1 }, 'Object Lock is not enabled'],
      [{ endpoint: `http://127.0.0.1:${await freePort()}` }, 'No service is listening'],
      [(await behindProxy(plain, (_, to) => to.end('<html>Log in'))).location, 'not an S3 server'],
    ]
    for (const [change, text] of cases)
      await expect(engine.probe(at({ ...plain, ...change }), NEVER)).rejects.toThrow(text)
    expect(await namesIn(plain)).toEqual([])
  })

  it('that fails during a copy is the reported reason', async () => {
    await disk.backUp(engine, await cheapRepository(plain))
    const source = await behindProxy(plain, ({ url }, to) => url?.includes('/data/') && to.writeHead(403).end())
    expect(await failed(engine.copy(source, { to: await cheapRepository(locked) }, NEVER))).toBe('refused')
  })

  it('is never passed to restic without keys', () => {
    const repository = { address: `s3:${plain.endpoint}/plain`, passphrase: PASSPHRASE }
    for (const s3 of [undefined, { ...plain, accessKeyId: '' }, { ...plain, secretAccessKey: '' }])
      expect(() => resticCommand({ repository, s3, temporaryDirectory: local.directory })).toThrow(
        'needs an access key',
      )
  })

  it.each([
    ['is full', 507, 'full'],
    ['acknowledges data without storing it', 200, 'damaged'],
  ])('that %s gets no snapshot', async (_, status, kind) => {
    await cheapRepository(plain)
    const before = await namesIn(plain)
    const repository = await behindProxy(
      plain,
      (from, to) => isUpload(from, 'data') && from.resume().on('end', () => to.writeHead(status).end()),
    )
    expect(await failed(disk.backUp(engine, repository))).toBe(kind)
    expect(await namesIn(plain)).toEqual(before)
  })

  it('stays intact when the writer is killed at each of its uploads', async () => {
    const repository = await cheapRepository(plain)
    const parentId = (await disk.backUp(engine, repository)).id
    await disk.write(0, MIB)
    let remaining = 0
    const deadly = await behindProxy(
      plain,
      ({ method }) => method === 'PUT' && remaining-- === 0 && local.lastWorker()?.kill('SIGKILL'),
    )
    for (const [before, upload] of ['lock', 'data', 'tree', 'index', 'snapshot'].entries()) {
      remaining = before
      await expect(disk.backUp(engine, deadly, { parentId }), upload).rejects.toThrow('ended unexpectedly')
      await local.restic(repository, 'check', '--no-lock')
    }
    await engine.prune(repository, {}, NEVER)
    const { id } = await disk.backUp(engine, repository, { parentId })
    expect((await engine.list(repository, NEVER)).map(backup => backup.id)).toEqual([parentId, id])
    expect(await local.dumpedDigest(repository, id)).toBe(disk.digest)
    await local.restic(repository, 'check', '--read-data')
  })
})

describe('Object Lock', () => {
  async function expectLocked(days: number): Promise<void> {
    const names = await namesIn(locked)
    expect(names.length).toBeGreaterThanOrEqual(6)
    for (const name of names) {
      const { headers } = await s3Client(locked, UNLIMITED)('GET', { name })
      expect(Date.parse(String(headers['x-amz-object-lock-retain-until-date'])), name).toBeGreaterThan(
        Date.now() + days * DAY_MS,
      )
    }
  }

  it('is tried by the probe', async () => {
    expect(await engine.probe(at(locked), NEVER)).toEqual({ repositoryId: null, objectLock: true })
    const isVersion = ({ url }: IncomingMessage) => url?.includes('versionId')
    const lax = await behindProxy(
      locked,
      (from, to) => isVersion(from) && to.writeHead(from.method === 'DELETE' ? 204 : 404).end(),
    )
    await expect(engine.probe(lax, NEVER)).rejects.toThrow('does not enforce Object Lock')
  })

  it('covers what restic copies and repacks, and is extended but never shortened', async () => {
    const source = await cheapRepository({ type: 'directory', path: join(local.directory, 'source') })
    await disk.backUp(engine, source)
    await cheapRepository({ ...locked, lockDays: undefined })
    await engine.copy(source, { to: at(locked) }, NEVER)
    const copied = (await engine.list(at(locked), NEVER)).map(({ id }) => id)
    await disk.write(0, MIB / 2)
    const { id } = await disk.backUp(engine, at(locked))
    await expectLocked(2)
    await engine.forget(at(locked), copied, NEVER)
    await engine.prune(at(locked), {}, NEVER)
    await expectLocked(2)
    for (const lockDays of [30, 2]) await engine.extendObjectLock(at({ ...locked, lockDays }), NEVER)
    await expectLocked(30)
    expect(await restoredDigest(engine, at(locked), id)).toBe(disk.digest)
  })

  it('keeps the repository as of an earlier time, after everything was overwritten and deleted', async () => {
    const repository = await cheapRepository(locked)
    const forgotten = await disk.backUp(engine, repository)
    await engine.forget(repository, [forgotten.id], NEVER)
    const { backup } = await disk.backUp(engine, repository)
    const [names, now] = [await namesIn(locked), Date.now()]
    // S3 has times in seconds.
    await expect.poll(Date.now).toBeGreaterThan(now + 1000)
    for (const name of names) {
      await s3Client(locked, UNLIMITED)('PUT', { name, body: [Buffer.from('overwritten')] })
      await (await backendOf(locked)).remove(name)
    }
    expect(await failed(engine.list(repository, NEVER))).toBe('no_repository')

    const [earlier, blank] = [at({ ...locked, asOf: new Date(now).toISOString() }), local.host('blank')]
    expect(await blank.list(earlier, NEVER)).toEqual([backup])
    expect(await restoredDigest(blank, earlier, backup.id)).toBe(disk.digest)
    await expect(blank.prune(earlier, {}, NEVER)).rejects.toThrow('read-only')
    expect(await namesIn(earlier.location, 7)).toEqual(names)

    const to = await cheapRepository({ ...plain, ...server.otherKeys })
    await blank.copy(earlier, { to }, NEVER)
    expect(await local.dumpedDigest(to, 'latest')).toBe(disk.digest)
  })
})
