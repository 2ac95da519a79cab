import { readFile } from 'node:fs/promises'
import { isDeepStrictEqual } from 'node:util'
import { afterAll, beforeAll, expect, test, vi } from 'vitest'
import {
  type ApiDocument,
  BASE,
  JSON_TYPE,
  type Operation,
  operationsOf,
  type Property,
  propertiesOf,
  variantsOf,
} from '../../../automation/commands/openapi.ts'
import { ANY_LOSS, type ProtectedVms, protectedVms } from '../testing/protected-vms.ts'
import { lostBetween, type Observation, observe } from '../testing/protections-shown.ts'
import { randomFrom } from '../testing/simulation/random.ts'

/**
 * Sends every operation to protected VMs: its smallest request, and then each optional field alone. It only accepts a loss
 * after a refusal. What was lost is read from the API, without the rules of the judge. `SEED` chooses another order,
 * and `ONLY` some operations.
 */

const SEED = Number(process.env.SEED ?? 1)
/** Tries the choices on every VM, and every ticket. */
const IS_FULL = process.env.FULL === '1'
const SUBJECTS = ['filed', 'tagged', 'named']

/** By operation id, or by path. */
const SKIPPED: [RegExp, reason: string][] = [
  [/^\/(account|session|setup|users|user-groups|tokens|roles|grants|audit)\b/, 'access is no protection'],
  [
    /^\/(alert|silences|notification-channels|prices|tasks|exports|file-restores|uploads)/,
    'it writes nothing that a VM depends on',
  ],
  [
    /^\/(settings|certificate|changes|hosts|installation|nvme-subsystems)\b/,
    'it changes the hosts that the search runs on',
  ],
  [/^\/cluster\b/, 'it needs members with etcd; within-cluster.test.ts has a leaving host'],
  [
    /^\/(sites|vmware-sources|import-waves|vpns)\b|^(importImage|migrateVmToSite|createBackupTarget|createPool)$/,
    'it connects elsewhere',
  ],
  [/^\/routers\b|^(createNetwork|createImportWave)$/, 'it adds to networks that no VM here is on'],
  [
    /^\/recovery-plans\b|^(allowVmStarts|reverseVmReplication|undoVmFailover|createStandbyVm|restoreSettings)$/,
    'it needs a second site',
  ],
  [/^\/vms\/actions\b/, 'it needs a file to import'],
  [/^(copyBackups|deleteVolume)$/, 'it needs a second target, or a volume without a VM'],
  [/^\/deleted-items\b/, 'it needs something deleted; bin.app.test.ts has the losses of an undo'],
  [/^receive/, 'only hosts send it'],
  [/SnapshotSchedule$/, 'it would change the VMs by the clock'],
  [/^deleteSecurityGroup$/, 'a group with members is refused in any case'],
  [/\/guest\b|^(pause|resume|reboot|reset|shutdown|stop)Vm$|Virtio|^createVmViewerFile$/, 'it needs a running guest'],
  [/^(updateVmCertificates|discardVmWindowsSetup|removeImageCopy)$/, 'it needs a VM or an image of another sort'],
  [/^(test|endS|bootTest|browse)/, 'it runs a temporary VM'],
  [/^\/pools\/.+\/(actions|fencing)|BackupDrive$|Passphrase$/, 'it needs disks, drives or Ceph'],
  [
    /^\/(schedules|resource-pools)\/|^delete(Project|Network|Pool|Image|BackupTarget|Backups)$|^transfer(Image|Network|Volume)$/,
    'the search needs it, or has none',
  ],
]

/** What a request gives up by asking for exactly that. */
const NAMED: [RegExp, kinds: string[]][] = [
  [/^\w+ \/backup-jobs/, ['backup']],
  [/^\w+ \/security-groups/, ['filter']],
  [/^\w+ \/(replications|standby-vms)/, ['replica']],
  [/"restartElsewhere":false/, ['failover']],
  [/^POST \/standby-vms\/[^/]+\/actions\/fail-over/, ['failover']],
]

const REFUSALS = Object.entries({
  backup: 'updateVm updateFolder transferVm',
  filter: 'updateVm transferVm cloneVm',
  encryption: 'addVmDisk moveVmDisks moveVolume migrateVm cloneVm cloneVolume exportVolume restoreBackup',
  failover: 'updateVm addVmNic updateVmNic addVmDisk moveVmDisks moveVolume restoreBackup revertToVmSnapshot',
}).flatMap(([kind, operations]) => operations.split(' ').map(id => `${id} ${kind}`))

const document: ApiDocument = JSON.parse(await readFile(new URL('../../openapi.json', import.meta.url), 'utf8'))
const changes = operationsOf(document)
  .filter(({ method }) => method !== 'GET')
  .map(operation => ({ ...operation, path: operation.path.slice(BASE.length) }))
const isSkipped = ({ operationId, path }: Operation) =>
  SKIPPED.some(([pattern]) => pattern.test(operationId) || pattern.test(path))

const usesBackups = ({ path }: Operation) => path.includes('{backupId}')

let t: ProtectedVms
let start: Observation
async function setUp() {
  t = await protectedVms()
  start = await observe(t.api)
}
beforeAll(setUp)
afterAll(() => t.close())

/** For each collection, the resources that would take most away. */
function worstFor(subject: string): Record<string, string[]> {
  const { ids, bravo } = t
  return {
    pools: [ids.local, ids.remote],
    networks: [ids.nat],
    images: [ids.iso],
    folders: ['attic'],
    projects: [ids.project],
    hosts: [bravo.id],
    vms: [subject],
    volumes: [start.vms[subject]?.volumeIds[0] ?? ''],
    snapshots: subject === 'tagged' ? ['old'] : [],
    'backup-targets': [ids.target],
  }
}

/** Values for required fields that their schemas do not suggest. */
const SAMPLES: Record<string, unknown> = { name: 'extra', sizeBytes: 2 ** 30, keep: 1, schedule: { every: 'day' } }
/** Fields of which the service needs one. */
const SMALLEST: Record<string, object> = {
  addVmDisk: { sizeGiB: 1 },
  restoreBackup: { name: 'extra' },
  createBackupJob: { tags: ['other'] },
  createSchedule: { tags: ['other'] },
  createReplication: { intervalSeconds: 86_400 },
}

/** Choices that name no resource are only tried when `isThorough`. */
function valuesOf({ name, schema, required }: Property, subject: string, isThorough = true): unknown[] {
  const variants = variantsOf(document, schema)
  const isList = variants.some(({ type }) => type === 'array')
  const reference = variants.map(each => each['x-reference']).find(Boolean)
  const worst = reference ? (worstFor(subject)[reference] ?? []).map(id => (isList ? [id] : id)) : []
  const choices = variants.flatMap(each => (each.type === 'boolean' ? [true, false] : (each.enum ?? []).slice(0, 3)))
  if (required) return name in SAMPLES ? [SAMPLES[name]] : [...worst, ...choices]
  const none = /"null"/.test(JSON.stringify(schema)) && (reference || isThorough) ? [null] : []
  const defaults = variants.map(each => each.default)
  return [...worst, ...(isThorough ? choices : []), ...(isList ? [[]] : []), ...none].filter(
    each => !defaults.includes(each),
  )
}

interface Variant {
  query: string[]
  body: object | undefined
}

function variantsFor(operation: Operation, subject: string, isFirst: boolean): Variant[] {
  const { operationId, requestBody, parameters = [] } = operation
  // What is new can only do harm by what it refers to.
  const isThorough = IS_FULL || (isFirst && !/^(create|add|failOver)/.test(operationId))
  const schema = requestBody?.content[JSON_TYPE]?.schema
  const fields = schema ? propertiesOf(variantsOf(document, schema)) : []
  const required = fields.filter(each => each.required).map(each => [each.name, valuesOf(each, subject)[0]])
  const body = schema && { ...Object.fromEntries(required), ...SMALLEST[operationId] }
  const others = fields.flatMap(field =>
    valuesOf(field, subject, isThorough)
      .slice(Number(field.required))
      // Only a change can clear a field.
      .filter(value => value !== null || operation.method === 'PATCH')
      .map(value => ({ ...(field.name !== 'replaceVmId' && body), [field.name]: value })),
  )
  // The local pool of another host can only be chosen together with that host.
  if (['hostId', 'poolId'].every(name => fields.some(each => each.name === name)))
    others.push({ ...body, hostId: t.bravo.id, poolId: t.ids.remote })
  const queries = parameters
    .filter(each => each.in === 'query' && !['acceptLoss', 'dryRun'].includes(each.name))
    .flatMap(each => valuesOf({ ...each, required: false }, subject).map(value => `${each.name}=${value}`))
  return [
    ...[body, ...others].map(each => ({ query: [], body: each })),
    ...queries.map(each => ({ query: [each], body })),
  ]
}

/** The path for one of the VMs; undefined if it has no such resource. */
async function pathFor({ path }: Operation, subject: string): Promise<string | undefined> {
  const vm = start.vms[subject]
  const once = (name: string) => (subject === 'named' ? name : undefined)
  const ofCollection: Record<string, string | undefined> = {
    vms: subject,
    volumes: vm?.volumeIds[0],
    folders: { filed: 'databases', tagged: 'attic' }[subject],
    'backup-targets': path.includes('{backupId}') ? 'vault' : once('vault'),
    'backup-jobs': once('weekly'),
    'security-groups': once('closed'),
    replications: once('named'),
    'standby-vms': once('named'),
    pools: once('nas'),
    networks: once('lan'),
    images: once('setup'),
    projects: once('other'),
  }
  const backups = path.includes('{backupId}') ? (await t.api.get(`/backups?vmId=${vm?.id}`)).items : []
  const values: Record<string, string | undefined> = {
    id: ofCollection[path.split('/')[1] ?? ''],
    diskId: vm?.diskIds[0],
    nicId: vm?.nicIds[0],
    snapshotId: vm?.snapshots[0],
    backupId: backups.at(-1)?.id,
  }
  const filled = path.replace(/\{(\w+)\}/g, (_, name) => String(values[name]))
  return filled.includes('undefined') || (filled === path && subject !== 'tagged') ? undefined : filled
}

/** Resolves with the error of a request or its task, if any. */
async function request(method: string, url: string, body?: object) {
  const response = await t.api.send(method as 'POST', url, body)
  const answer = response.body ? response.json() : {}
  if (response.statusCode >= 400) return answer
  return answer.taskId ? (await t.api.get(`/tasks/${answer.taskId}?wait=60`)).error : null
}

async function send(method: string, path: string, { query, body }: Variant) {
  const error = await request(method, `${path}?${query.join('&')}`, body)
  return { error, after: await observe(t.api) }
}

const changesSince = (before: Observation, now: Observation): string[] =>
  (Object.keys(before) as (keyof Observation)[])
    .filter(part => !isDeepStrictEqual(before[part], now[part]))
    .map(part => `${part} from ${JSON.stringify(before[part])} to ${JSON.stringify(now[part])}`)

/** Deletes what a request has added or changed, and builds what is missing then. */
async function rebuild(now: Observation): Promise<void> {
  if (changesSince(start, now).length === 0) return
  for (const path of now.paths.filter(each => !start.paths.includes(each) && !each.startsWith('/v')))
    await t.api.send('DELETE', `${path}?${ANY_LOSS}`)
  for (const [name, { facts }] of Object.entries(now.vms)) {
    if (facts === start.vms[name]?.facts) continue
    if (name === 'named')
      for (const list of ['replications', 'standby-vms']) await t.api.send('DELETE', `/${list}/named`)
    await t.succeed('PATCH', `/vms/${name}`, { protected: false })
    if (JSON.parse(facts).power !== 'off') await t.succeed('POST', `/vms/${name}/actions/stop`)
    await t.succeed('DELETE', `/vms/${name}`)
  }
  if (!['/replications/named', '/standby-vms/named'].every(each => now.paths.includes(each)))
    for (const list of ['replications', 'standby-vms']) await t.api.send('DELETE', `/${list}/named`)
  await t.build()
  // Deleted volumes leave the list with a delay. One remains for each VM, and one for the replica.
  const isTidy = async () => {
    for (const { id, state } of (await t.api.get('/volumes')).items)
      if (state.attachedTo === null) await request('DELETE', `/volumes/${id}`)
    start = await observe(t.api)
    expect(Object.keys(start.volumes)).toHaveLength(SUBJECTS.length + 1)
  }
  await vi.waitFor(isTidy, { interval: 10, timeout: 20_000 })
  expect(Object.values(start.vms).map(({ protections }) => protections)).toEqual(PROTECTIONS)
}

const PROTECTIONS = [
  ['backup', 'filter', 'encryption'],
  ['backup', 'filter', 'failover', 'replica'],
  ['backup', 'filter', 'failover'],
]

test('no request takes anything away unasked, and each refusal can be accepted with its ticket', {
  timeout: 900_000,
}, async () => {
  const random = randomFrom(SEED)
  const ordered = changes
    .filter(each => !isSkipped(each) && each.operationId.match(process.env.ONLY ?? ''))
    .map(operation => ({ operation, rank: usesBackups(operation) ? -1 : random.below(2 ** 30) }))
  const [faults, refusals, carriedOut] = [[] as string[], new Set<string>(), new Set<string>()]

  const attempt = async (operation: Operation, subject: string, isFirst: boolean, index: number) => {
    const { method, operationId } = operation
    const [path, variant] = [await pathFor(operation, subject), variantsFor(operation, subject, isFirst)[index]]
    if (path === undefined || variant === undefined) return false
    const what = `${method} ${path}?${variant.query} ${JSON.stringify(variant.body)} for ${subject}`
    let { error, after } = await send(method, path, variant)
    let allowed = NAMED.flatMap(([pattern, kinds]) => (pattern.test(what) ? kinds : []))
    if (error?.code === 'would_lose' && error.details) {
      const changed = changesSince(start, after)
      if (changed.length > 0) faults.push(`${what}: its refusal has changed ${changed.join('; ')}`)
      const { ticket, losses } = error.details
      const kinds: string[] = losses.map(({ kind }: { kind: string }) => kind)
      if (operation.parameters?.some(({ name }) => name === 'dryRun')) {
        const dryRun = await send(method, path, { ...variant, query: [...variant.query, 'dryRun=true'] })
        if (dryRun.error?.code !== 'would_lose') faults.push(`${what}: its dry run is not refused for its losses`)
      }
      if (!IS_FULL && kinds.every(kind => refusals.has(`${operationId} ${kind}`))) return true
      for (const kind of kinds) refusals.add(`${operationId} ${kind}`)
      ;({ error, after } = await send(method, path, { ...variant, query: [...variant.query, `acceptLoss=${ticket}`] }))
      const lost = lostBetween(start, after, subject)
      if (error) faults.push(`${what}: with its ticket, ${error.message}`)
      // The lists do not show the file of an export.
      else if (!operationId.startsWith('export') && kinds.some(kind => !lost.includes(kind)))
        faults.push(`${what}: refused for ${kinds}, but lost [${lost}]`)
      allowed = [...allowed, ...kinds]
    } else if (['internal', 'would_lose'].includes(error?.code)) faults.push(`${what}: ${error.message}`)
    if (process.env.TRACE) console.log(Date.now() % 1e6, what, error?.message)
    if (!error) carriedOut.add(operationId)
    const unasked = lostBetween(start, after, subject).filter(kind => !allowed.includes(kind))
    if (unasked.length > 0) faults.push(`${what}: lost ${unasked}`)
    await rebuild(after)
    return true
  }

  for (const { operation } of ordered.sort((a, b) => a.rank - b.rank)) {
    // Backups take most of the time of a rebuild, so their operations come first.
    t.options.hasBackups = usesBackups(operation)
    let isFirst = true
    for (const subject of SUBJECTS) {
      let index = 0
      const startOver = async (error: unknown) => {
        if (process.env.TRACE) console.log('FAULT', String(error))
        faults.push(`${operation.operationId} ${index} for ${subject}: ${error}`)
        await t.close()
        await setUp()
      }
      while (await attempt(operation, subject, isFirst, index).catch(startOver)) index++
      isFirst &&= index === 0
    }
  }

  expect.soft(faults, faults.join('\n')).toEqual([])
  expect.soft(ordered.map(each => each.operation.operationId).filter(id => !carriedOut.has(id))).toEqual([])
  // The search has reached each early call.
  const isSent = (refusal: string) => ordered.some(({ operation }) => refusal.startsWith(`${operation.operationId} `))
  expect(REFUSALS.filter(each => isSent(each) && !refusals.has(each))).toEqual([])
})
