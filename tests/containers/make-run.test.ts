import { execFile, execFileSync } from 'node:child_process'
import { hash } from 'node:crypto'
import { once } from 'node:events'
import { createReadStream, globSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { basename, dirname, join } from 'node:path'
import { promisify } from 'node:util'
import { afterAll, beforeAll, expect, it, type RunnerTestSuite } from 'vitest'
import type { Cluster, FoundHost } from '../../mgmt/src/cluster/cluster.schema.ts'
import type { Host } from '../../mgmt/src/host/overview/host.schema.ts'
import type { FailoverState } from '../../mgmt/src/model/members/failover.schema.ts'
import type { Vm } from '../../mgmt/src/model/vms/vm.schema.ts'
import type { Pool } from '../../mgmt/src/storage/storage.schema.ts'
import { ApiClient } from '../lib/api.ts'
import { hasFailed, saveArtifact } from '../lib/artifacts.ts'
import { ConsoleClient } from '../lib/console.ts'
import { GUESTS, inRepo } from '../lib/paths.ts'
import { taskDone } from '../lib/tasks.ts'
import { until } from '../lib/wait.ts'
import { PASSWORD, StageContext } from '../system/context.ts'
import { BUSY_MS, soon } from '../system/three-hosts.ts'

/**
 * `make run HOSTS=3`, and then docs/three-host-cluster.md with nothing but what it prints. The lab of this test takes
 * the place of the user's computer, so the hosts' NAT leads to the servers below and no further.
 */

const DIRECTORY = inRepo('build/machines/three-containers')
const WEB_SERVER = { name: 'downloads.example', address: '192.0.2.10' }
const HIGH_AVAILABILITY = '/api/v1/cluster/high-availability'

const context = new StageContext()
const webServer = createServer((request, response) => {
  if (request.url === '/guest.qcow2') createReadStream(GUESTS.disk).pipe(response)
  else if (request.url === '/greeting') response.end('hello from outside\n')
  else response.writeHead(404).end()
})
let printed = ''
let vm: Vm

async function make(...args: string[]): Promise<string> {
  const env = { ...process.env, LQX_RUN_DIR: DIRECTORY }
  return (await promisify(execFile)('make', args, { cwd: inRepo('.'), env })).stdout
}

/** What `make run` has printed about a host. */
function accessTo(name: string, output = printed) {
  const pattern = new RegExp(`(https:\\S+) +${name}\\s+certificate SHA-256 +(\\S+)\\s+setup code +(\\S+)`)
  const [, url = '', fingerprint, setupCode] = pattern.exec(output) ?? expect.fail(output)
  return { url, fingerprint, setupCode }
}

async function logIn(name: string): Promise<void> {
  const { url, fingerprint } = accessTo(name)
  context.api = await ApiClient.connect(url, fingerprint)
  await context.api.login(PASSWORD)
}

const list = async <T>(kind: string) => (await context.api.get<{ items: T[] }>(`/api/v1/${kind}`)).items
const members = async () => (await context.api.get<Cluster>('/api/v1/cluster')).members
const member = async (name: string) => (await members()).find(each => each.name === name) ?? expect.fail(name)
const stateOfVm = async () => (await context.api.get<Vm>(`/api/v1/vms/${vm.id}`)).state
const run = async (path: string, body: unknown) =>
  await taskDone(context.api, await context.api.post(`/api/v1/${path}`, body), BUSY_MS)

async function untilThreeVote(): Promise<void> {
  const voters = async () => (await members()).filter(({ voter, status }) => voter && status === 'online')
  await until('three hosts are online and vote', async () => (await voters()).length === 3, soon)
}

async function untilPoolIsOnline(): Promise<Pool> {
  const isOnline = ({ name, state }: Pool) =>
    name === 'shared' && state.hosts?.filter(({ status }) => status === 'online').length === 3
  return await until('all hosts use the pool', async () => (await list<Pool>('pools')).find(isOnline), soon)
}

/** Repeats a command in the guest until its output matches. */
async function inGuest(command: string, output: RegExp): Promise<void> {
  using serial = await until('the console opens', () => ConsoleClient.open(context.api, vm.id, 'serial'), soon)
  await serial.prompt(BUSY_MS)
  await until(command, async () => output.test((await serial.command(command, /^.*lqx> /s, BUSY_MS))[0]), soon)
}

beforeAll(async () => {
  rmSync(DIRECTORY, { recursive: true, force: true })
  execFileSync('ip', ['address', 'add', WEB_SERVER.address, 'dev', 'lo'])
  await once(webServer.listen(80, WEB_SERVER.address), 'listening')
  const dns = ['--conf-file=/dev/null', '--pid-file=', '--no-resolv', '--no-hosts', '--log-facility=/dev/null']
  const record = [`--host-record=${WEB_SERVER.name},${WEB_SERVER.address}`, '--local=/example/']
  execFileSync('dnsmasq', [...dns, '--bind-interfaces', '--listen-address=127.0.0.1', ...record])
  // As a layer over /etc, because the computer's file may be a link into the /run that a lab lacks.
  mkdirSync('/run/lab/etc')
  writeFileSync('/run/lab/etc/resolv.conf', 'nameserver 127.0.0.1\n')
  execFileSync('mount', ['-t', 'overlay', '-o', 'lowerdir=/run/lab/etc:/etc', 'overlay', '/etc'])
  // As under systemd: what make run mounts or unmounts without a namespace of its own would show here.
  execFileSync('mount', ['--make-rshared', '/'])
})

// biome-ignore lint/correctness/noEmptyPattern: vitest gives the suite second, and demands a pattern for the first
afterAll(async ({}, suite) => {
  webServer.close()
  if (!hasFailed(suite as RunnerTestSuite)) return rmSync(DIRECTORY, { recursive: true })
  for (const log of globSync(join(DIRECTORY, 'containers/{lab.log,hosts/*/console.log}')))
    saveArtifact(`make-run-${basename(dirname(log))}.log`, readFileSync(log, 'utf8'))
})

it('make run HOSTS=3 boots three hosts of the given size, and mounts nothing on the computer', async () => {
  // Only those of this lab: the others may end at any time.
  const mounts = () => readFileSync('/proc/mounts', 'utf8').match(/^\S+ (\/sys|\/run\/lab|\S+three-containers)\S*/gm)
  const before = mounts()
  printed = await make('run', 'HOSTS=3', 'PORT=9443', 'MEMORY=2048', 'DISK_SIZE=12G')
  expect(mounts()).toEqual(before)
  const { url, fingerprint, setupCode } = accessTo('alpha')
  expect(url).toBe('https://127.0.0.1:9443')
  const page = await ApiClient.connect(url, fingerprint)
  await page.post('/api/v1/setup', { setupCode, password: PASSWORD, hostName: 'alpha' })
  await logIn('alpha')
  const [host] = await list<Host>('hosts')
  expect(host?.state.memoryBytes).toBe(2 * 1024 ** 3)
  const [pool] = await list<Pool>('pools')
  expect(Math.round((pool?.state.capacityBytes ?? 0) / 1024 ** 3)).toBe(12)
})

it('alpha finds the others, and they form a cluster', async () => {
  for (const name of ['bravo', 'charlie']) {
    const find = async () => (await list<FoundHost>('cluster/found')).find(host => host.name === name)
    const { address } = await until(`${name} is found`, find, soon)
    await run('cluster/members', { address, code: accessTo(name).setupCode })
  }
  await untilThreeVote()
})

it('a VM runs on the share, from a downloaded image, and can download too', async () => {
  const [, server, path] = /share for an NFS pool +(\S+):(\S+)/.exec(printed) ?? expect.fail(printed)
  await run('pools', { name: 'shared', source: { type: 'nfs', server, path } })
  const { id: poolId } = await untilPoolIsOnline()
  await context.api.change('PUT', '/api/v1/settings/downloads', { allowPrivateAddresses: true })
  const checksum = hash('sha256', readFileSync(GUESTS.disk))
  await run('images/actions/import', { name: 'guest', url: `http://${WEB_SERVER.name}/guest.qcow2`, checksum, poolId })
  await context.api.change('PATCH', HIGH_AVAILABILITY, { enabled: true })
  vm = await context.createVm({
    name: 'web',
    hostId: (await member('charlie')).id,
    memoryMiB: 128,
    disks: [{ sizeGiB: 1, imageId: (await context.image('guest')).id, bus: 'virtio', poolId }],
    nics: [{ networkId: (await context.network('uplink')).id, model: 'virtio' }],
    start: true,
  })
  await inGuest('write before the failover', /stored/)
  await inGuest(`sh timeout 10 busybox wget -q -O - http://${WEB_SERVER.address}/greeting`, /hello from outside/)
})

it('the VM migrates while it runs', async () => {
  await inGuest('sh touch /in-memory; ls /', /bin/)
  await run(`vms/${vm.id}/actions/migrate`, { hostId: (await member('bravo')).id, live: true })
  await until('it runs on bravo', async () => (await stateOfVm()).hostName === 'bravo', soon)
  await inGuest('sh echo found=$(ls /in-memory | wc -l)', /found=1/)
})

it('make power-off cuts the power of its host, and it boots on another with its data', async () => {
  const isProtected = async () => {
    const { hosts } = await context.api.get<FailoverState>(HIGH_AVAILABILITY)
    return hosts.some(({ name, problem, vms }) => name === 'bravo' && problem === null && vms === 1)
  }
  await until('the VM is protected on bravo', isProtected, soon)
  await expect(make('power-off', 'HOST=zulu')).rejects.toThrow('HOST must be one of alpha, bravo, charlie')
  await make('power-off', 'HOST=bravo')
  const runsElsewhere = async () => {
    const { power, hostName } = await stateOfVm()
    return power === 'running' && hostName !== 'bravo'
  }
  await until('the VM runs on another host', runsElsewhere, soon)
  await inGuest('read', /note=before the failover/)
})

it('make power-on brings the host back into the cluster', async () => {
  await make('power-on', 'HOST=bravo')
  await untilThreeVote()
})

it('make stop shuts all down, and the next make run brings back the cluster and its data', async () => {
  expect(await make('stop')).toContain('the appliance was shut down')
  expect(globSync('/sys/fs/cgroup/limiquantix-lab-*')).toEqual([])
  printed = await make('run')
  expect(accessTo('charlie')).toMatchObject({ url: 'https://127.0.0.1:8445', setupCode: 'none:' })
  await logIn('charlie')
  await untilThreeVote()
  await untilPoolIsOnline()
  const isRunning = async () => {
    // High availability may start it first.
    if ((await stateOfVm()).power !== 'running') await context.act(vm.id, 'start')
    return true
  }
  await until('the VM runs', isRunning, soon)
  await inGuest('read', /note=before the failover/)
})
