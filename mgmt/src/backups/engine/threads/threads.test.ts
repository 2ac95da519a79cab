import { globSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest'
import { exec } from '../../../system/exec.ts'
import {
  backupRequest,
  digestOfExport,
  exportQcow2,
  KIB,
  MIB,
  NEVER,
  restoredDigest,
  TestDisk,
} from '../../../testing/backups/disk.ts'
import { type LocalEngine, localEngine } from '../../../testing/backups/local-engine.ts'
import { startMockS3 } from '../../../testing/backups/mock-s3.ts'
import { cheapRepository, failed } from '../../../testing/backups/repository.ts'
import type { BackupEngine, Repository } from '../engine.driver.ts'

/** Runs first in each thread. The file `fault` says what goes wrong in the second one. */
const FAULTS = `{
  const [fs, { parentPort, threadId }] = [require('node:fs'), require('node:worker_threads')]
  const [fault, argument] = fs.existsSync(__dirname + '/fault') ? JSON.parse(fs.readFileSync(__dirname + '/fault')) : []
  const die = { exit: () => process.exit(7), throw: () => { throw new Error('a bug') } }[fault]
  if (threadId === 2 && die) parentPort.on('message', ({ name }) => name === argument && die())
  if (threadId === 2 && fault === 'full') fs.promises.statfs = async () => ({ blocks: 1e6, bsize: 4096, bavail: 0 })
  if (threadId === 2 && fault === 'memory') {
    const { copy } = Buffer.prototype
    Buffer.prototype.copy = function (target, at) {
      const copied = copy.apply(this, arguments)
      if (target.length === 16 * 2 ** 20 && copied > 1000) target[at + 500] ^= 1
      return copied
    }
  }
};`

let local: LocalEngine
let engine: BackupEngine
let path: string
let repository: Repository
/** Large enough for each of three threads to get a part. */
let disk: TestDisk

const filesIn = (pattern: string) => globSync(join(path, pattern))
const inject = (...fault: string[]) => writeFileSync(join(local.directory, 'fault'), JSON.stringify(fault))

beforeAll(async () => {
  local = await localEngine(FAULTS)
  engine = local.host('threads', 3)
  disk = await TestDisk.create(local.directory, 14 * MIB + 512, 12 * MIB)
})
afterAll(() => local.close())
beforeEach(async ({ task }) => {
  path = join(local.directory, `repository${task.id}`)
  repository = await cheapRepository({ type: 'directory', path })
})
afterEach(() => rmSync(join(local.directory, 'fault'), { force: true }))

describe('a backup on threads', () => {
  it('is read by restic, and restored with and without threads, also after changes', async () => {
    const own = await TestDisk.create(local.directory, 14 * MIB + 512, 12 * MIB)
    const full = await own.backUp(engine, repository)
    // One for each thread, one with the zeros, and one with the tree.
    expect(filesIn('data/*/*')).toHaveLength(5)
    expect(await restoredDigest(local.engine, repository, full.id)).toBe(own.digest)
    await own.write(256 * KIB - 512, KIB)
    await own.discard(MIB, 257 * KIB)
    await own.write(14 * MIB, 512)
    const changed = await own.backUp(engine, repository, { parentId: full.id })
    expect(changed).toMatchObject({ incremental: true, readBytes: 768 * KIB + 512 })
    expect(await local.dumpedDigest(repository, changed.id)).toBe(own.digest)
    expect(await restoredDigest(engine, repository, changed.id)).toBe(own.digest)
    await local.restic(repository, 'check', '--read-data')
  })

  it('stores once what several threads and several disks have', async () => {
    const repeating = await TestDisk.create(local.directory, 12 * MIB, 2 * MIB)
    await exec('qemu-io', ['-c', `write -s ${repeating.path}.data 0 12M`, repeating.path])
    await using first = await exportQcow2(repeating.path)
    await using second = await exportQcow2(disk.path)
    const disks = [
      { ...first.source, name: 'vdb', sizeBytes: 12 * MIB },
      { ...second.source, sizeBytes: disk.content.length },
      { ...first.source, name: 'vdc', sizeBytes: 12 * MIB },
    ]
    const { backup, readBytes } = await engine.backup(repository, backupRequest({ disks }), NEVER)
    expect([readBytes / MIB, Math.round(backup.addedBytes / MIB)]).toEqual([36, 14])
    expect(await local.dumpedDigest(repository, backup.id)).toBe(disk.digest)
  })

  it('keeps to one bandwidth limit for all of them', async () => {
    const began = performance.now()
    await disk.backUp(engine, repository, { bytesPerSecond: 2 * MIB })
    expect(performance.now() - began).toBeGreaterThan(5800)
  })

  it('goes to S3, and comes back from it as it is and as it was', async () => {
    using s3 = await startMockS3()
    const bucket = await cheapRepository(s3.location)
    const { id } = await disk.backUp(engine, bucket)
    expect(await restoredDigest(engine, bucket, id)).toBe(disk.digest)
    const versions = [...s3.objects].map(
      ([key, { length }]) =>
        `<Version><Key>${key}</Key><VersionId>1</VersionId><LastModified>2026-01-01T00:00:00Z</LastModified><Size>${length}</Size></Version>`,
    )
    let listings = 0
    s3.intercept = ({ url = '' }, response) =>
      url.includes('versions=') &&
      ++listings &&
      response.end(`<ListVersionsResult><IsTruncated>false</IsTruncated>${versions.join('')}</ListVersionsResult>`)
    const earlier = { ...bucket, location: { ...s3.location, asOf: '2026-01-02T00:00:00Z' } }
    expect(await restoredDigest(engine, earlier, id)).toBe(disk.digest)
    expect(listings).toBe(1)
  })
})

describe('a backup on threads leaves no snapshot and no lock', () => {
  const expectNothing = () => expect(filesIn('{snapshots,locks}/*')).toEqual([])

  it.each([
    ['exit', 'copy', 'exit code 7'],
    ['throw', 'copy', 'a bug'],
    ['exit', 'flush', 'exit code 7'],
  ])('when one of them has to %s at the call %s', async (how, call, reason) => {
    inject(how, call)
    await expect(disk.backUp(engine, repository)).rejects.toThrow(`one of its threads ended unexpectedly: ${reason}`)
    expectNothing()
  })

  it('when the memory of one changes a chunk', async () => {
    inject('memory')
    await expect(disk.backUp(engine, repository)).rejects.toThrow('test the memory of this host')
    expectNothing()
  })

  it('and no pack of any, when the target is full for one', async () => {
    inject('full')
    expect(await failed(disk.backUp(engine, repository))).toBe('full')
    expect(filesIn('data/*/*')).toEqual([])
    expectNothing()
  })

  it('and no unfinished file, when it is cancelled while all of them upload', async () => {
    const cancel = new AbortController()
    const outcome = failed(disk.backUp(engine, repository, { bytesPerSecond: 20 * KIB }, { signal: cancel.signal }))
    await expect.poll(() => filesIn('data/*/*'), { timeout: 120_000 }).toHaveLength(3)
    cancel.abort('cancelled')
    expect(await outcome).toBe('cancelled')
    expect(filesIn('data/*/*')).toEqual([])
    expectNothing()
  })

  it('when its disk goes away', async () => {
    await using exported = await exportQcow2(disk.path)
    const operation = { ...NEVER, log: () => exported.child.kill('SIGKILL') }
    const request = backupRequest({ disks: [{ ...exported.source, sizeBytes: disk.content.length }] })
    expect(await failed(engine.backup(repository, request, operation))).toBe('source')
    expectNothing()
  })
})

describe('a restore on threads', () => {
  it('goes on when one of them dies', async () => {
    const { id } = await disk.backUp(local.engine, repository)
    inject('exit', 'openRun')
    const socket = await engine.startExport(repository, { id: 'dying', backupId: id }, NEVER)
    let log = ''
    local.lastWorker()?.stderr.on('data', text => {
      log += text
    })
    expect(await digestOfExport(socket)).toBe(disk.digest)
    await engine.stopExport('dying')
    expect(log).toContain('A read is repeated')
  })

  it('returns nothing from a damaged pack, and names it', async () => {
    const { id } = await disk.backUp(local.engine, repository)
    const [pack = ''] = filesIn('data/*/*').sort((a, b) => statSync(b).size - statSync(a).size)
    writeFileSync(pack, 'damage of the first chunk', { flag: 'r+' })
    const socket = await engine.startExport(repository, { id: 'damaged', backupId: id }, NEVER)
    await expect(digestOfExport(socket)).rejects.toThrow('Input/output error')
    expect(await engine.exportProblems('damaged')).toMatchObject({ isDamaged: true, damagedPacks: [basename(pack)] })
    await engine.stopExport('damaged')
  })
})
