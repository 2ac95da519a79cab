import { existsSync, globSync, readFileSync, rmSync, statSync, utimesSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { type TestApp, testApp } from '../testing/app.ts'
import { KIB, MIB, restoredDigest, TestDisk } from '../testing/backups/disk.ts'
import { type LocalEngine, localEngine } from '../testing/backups/local-engine.ts'
import { cheapRepository, opened } from '../testing/backups/repository.ts'
import { type Random, randomFrom } from '../testing/simulation/random.ts'
import type { Backup } from './catalog/backup.schema.ts'
import type { BackupEngine, Repository } from './engine/engine.driver.ts'

/**
 * The service, with the real engine and restic, on a target of which one file is damaged. FULL=1 tries each fault on each
 * sort of file; otherwise SEED chooses one fault for each.
 */

const SEED = Number(process.env.SEED ?? 1)
const CHUNK = 256 * KIB

const FAULTS = {
  missing: () => undefined,
  empty: () => Buffer.alloc(0),
  // In the first half, which has blobs if the file is a pack.
  truncated: (bytes, random) => bytes.subarray(0, 1 + random.below(bytes.length / 3)),
  changed(bytes, random) {
    const at = random.below(bytes.length / 3)
    return bytes.fill(bytes.readUInt8(at) ^ 0x10, at, at + 1)
  },
} satisfies Record<string, (bytes: Buffer, random: Random) => Buffer | undefined>
type Fault = keyof typeof FAULTS

/** The file of each sort is one of the second backup, if it has one. `spoils`: that backup is lost with it. */
const SORTS = {
  'data pack': { pattern: 'data/*/*', spoils: true },
  'tree pack': { pattern: 'data/*/*', spoils: true },
  snapshot: { pattern: 'snapshots/*', spoils: true },
  index: { pattern: 'index/*', spoils: false },
  lock: { pattern: 'locks/*', spoils: false },
  key: { pattern: 'keys/*', spoils: false },
  config: { pattern: 'config', spoils: false },
}
type Sort = keyof typeof SORTS

let t: TestApp
let local: LocalEngine
let site: { name: string; path: string; repository: Repository; disk: TestDisk }
let sites = 0

const send = async (method: 'GET' | 'POST' | 'PATCH', path: string, body?: object) =>
  (await t.send(method, `/api/v1${path}`, { ...(await t.token('administrator')), 'if-match': '*' }, body)).json()
async function run(path: string, body?: object) {
  const response = await send('POST', path, body)
  expect(response.message).toBeUndefined()
  return await t.deps.core.tasks.wait(response.taskId)
}
const done = async (path: string, body?: object) => expect((await run(path, body)).error).toBeNull()
const act = (verb: string) => run(`/backup-targets/${site.name}/actions/${verb}`)
const stateOfTarget = async () => (await send('GET', `/backup-targets/${site.name}`)).state
const listed = async (): Promise<Backup[]> => (await send('GET', `/backups?backupTargetId=${site.name}`)).items
const shown = async ({ id }: { id: string }) => (await listed()).find(each => each.id === id)
const exists = ({ id }: { id: string }) => existsSync(join(site.path, 'snapshots', id))
/** Largest first. */
const filesIn = (pattern: string) =>
  globSync(join(site.path, pattern)).sort((a, b) => statSync(b).size - statSync(a).size)

/** Has the service use the real engine on the current site, with that site's disk in place of the VM's. */
function useRealEngine(): void {
  const real = (repository: Repository) => ({ ...repository, ...site.repository })
  const engine = t.deps.features.backups.service.engine as BackupEngine
  for (const [name, call] of Object.entries(local.engine) as [string, (...args: unknown[]) => unknown][]) {
    // The usage is measured after each task, which would only cost time here.
    if (name === 'usage') continue
    const forward = (first: Repository | string, ...rest: unknown[]) =>
      call(typeof first === 'object' ? real(first) : first, ...rest)
    Object.assign(engine, { [name]: forward })
  }
  engine.backup = (repository, { disks: _, ...request }, operation) =>
    site.disk.backUp(local.engine, real(repository), request, operation)
}

async function backUp() {
  await done(`/backup-jobs/${site.name}/actions/run`)
  return { id: (await listed())[0]?.id ?? '', digest: site.disk.digest }
}

/** A job that keeps one backup has run twice. The backups share half of the disk. */
async function twoBackups() {
  const name = `site-${++sites}`
  const path = join(local.directory, name)
  const repository = await cheapRepository({ type: 'directory', path })
  site = { name, path, repository, disk: await TestDisk.create(local.directory, MIB) }
  const location = { type: 'nfs', server: `nas:/${name}` }
  // Nothing scheduled may fall into the test, and the daily part of the data is next to nothing.
  const time = new Date(Date.now() - 3_600_000).toISOString().slice(11, 16)
  const settings = { maintenance: { time }, verifyDays: 256 }
  await done('/backup-targets', { name, location, passphrase: 'replaced', existing: true, ...settings })
  const schedule = { every: 'day', time }
  await send('POST', '/backup-jobs', {
    name,
    backupTargetId: name,
    vmIds: ['web'],
    includeSettings: false,
    schedule,
    retention: { last: 1 },
  })
  const first = await backUp()
  const ofFirst = new Set(filesIn('{data/*,index,snapshots}/*'))
  await site.disk.write(CHUNK, 2 * CHUNK)
  return { first, second: await backUp(), ofFirst }
}

async function damage(sort: Sort, fault: Fault, ofFirst: Set<string>, random: Random): Promise<void> {
  const longAgo = new Date(Date.now() - 3 * 86_400_000)
  if (sort === 'lock') await (await opened(site.repository)).save('locks', { time: longAgo, exclusive: true })
  const files = filesIn(SORTS[sort].pattern).filter(file => !ofFirst.has(file))
  const file = files.at(sort === 'tree pack' ? -1 : 0) ?? expect.fail(`there is no ${sort}`)
  const bytes = FAULTS[fault](readFileSync(file), random)
  rmSync(file)
  if (bytes === undefined) return
  writeFileSync(file, bytes)
  utimesSync(file, longAgo, longAgo)
}

async function expectRestorable({ id, digest }: { id: string; digest: string }, engine = local.engine) {
  expect(await restoredDigest(engine, site.repository, id)).toBe(digest)
}

async function expectHealthyWith(backup: { id: string; digest: string }): Promise<void> {
  expect((await act('maintain')).error).toBeNull()
  expect(await stateOfTarget()).toMatchObject({ status: 'healthy', problem: null })
  expect((await listed()).map(({ id }) => id)).toEqual([backup.id])
  await local.restic(site.repository, 'check', '--read-data', '--no-lock')
  expect(await local.dumpedDigest(site.repository, backup.id)).toBe(backup.digest)
}

beforeAll(async () => {
  local = await localEngine()
  t = await testApp({ host: 'alpha' })
  await t.logIn()
  await done('/vms', { name: 'web', memoryMiB: 256, disks: [{ sizeGiB: 1 }] })
  useRealEngine()
})
afterAll(async () => {
  await t.close()
  await local.close()
})

function chosenCases(): [Sort, Fault][] {
  const faults = Object.keys(FAULTS) as Fault[]
  const sorts = Object.keys(SORTS) as Sort[]
  if (process.env.FULL === '1') return sorts.flatMap(sort => faults.map((fault): [Sort, Fault] => [sort, fault]))
  const first = randomFrom(SEED).below(faults.length)
  // The key file and the config are handled alike.
  const chosen = sorts.filter(sort => sort !== (SEED % 2 === 0 ? 'key' : 'config'))
  return chosen.map((sort, at) => [sort, faults[(first + at) % faults.length] ?? 'missing'])
}

describe(`with the seed ${SEED}`, () => {
  it.each(chosenCases())(
    'no intact backup is lost when the %s is %s, and the target can be repaired',
    async (sort, fault) => {
      const { first, second, ofFirst } = await twoBackups()
      await damage(sort, fault, ofFirst, randomFrom(SEED + sites))
      const { spoils } = SORTS[sort]
      // Only a host that has opened the repository before has copies of these.
      const stopsBackups = sort === 'key' || sort === 'config'
      const reader = stopsBackups ? local.engine : local.host(`other-${sites}`)

      if (spoils) await expect(restoredDigest(reader, site.repository, second.id)).rejects.toThrow()
      else await expectRestorable(second, reader)
      if (sort === 'lock') return await expectHealthyWith(await backUp())

      expect((await act('maintain')).error?.code).toBe('verification_failed')
      expect(exists(first), 'the first backup exists').toBe(true)
      expect((await stateOfTarget()).status).toBe('damaged')
      if (spoils) expect((await stateOfTarget()).problem).toMatch(/: web of \d{4}-/)
      if (sort !== 'snapshot') expect((await shown(second))?.verification).toBe(spoils ? 'damaged' : 'unverified')

      const third = stopsBackups ? undefined : await backUp()
      if (third !== undefined) await expectRestorable(third, reader)
      else expect((await run(`/backup-jobs/${site.name}/actions/run`)).error).not.toBeNull()

      expect((await act('repair')).error).toBeNull()
      await expectHealthyWith(third ?? second)
    },
  )

  it('a damaged backup displaces no intact one after a repair, and expires when a good one follows', async () => {
    const { first, second, ofFirst } = await twoBackups()
    await damage('data pack', 'changed', ofFirst, randomFrom(SEED))
    expect((await act('verify')).error?.code).toBe('verification_failed')
    expect(await shown(first)).toMatchObject({ verification: 'verified' })
    expect(await shown(second)).toMatchObject({ verification: 'damaged', damage: expect.stringContaining('0.3 MiB') })
    expect((await act('repair')).error).toBeNull()
    expect((await act('maintain')).error?.message).toContain('Damaged backups: web of')
    await expectRestorable(first)

    await site.disk.write(0, MIB)
    const third = await backUp()
    expect(await shown(third)).toMatchObject({ verification: 'unverified' })
    await expectHealthyWith(third)
  })

  it('backups that vanish raise a critical alert, and their data is kept', async () => {
    await twoBackups()
    const packs = filesIn('data/*/*')
    for (const file of filesIn('snapshots/*')) rmSync(file)
    await act('maintain')
    expect(filesIn('data/*/*')).toEqual(packs)
    expect(await t.deps.features.backups.service.problems()).toContainEqual(
      expect.objectContaining({ severity: 'critical', title: `Backups are missing from the target ${site.name}` }),
    )
  })
})
