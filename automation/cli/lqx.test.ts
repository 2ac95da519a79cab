import { hash, randomBytes } from 'node:crypto'
import { statSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import type { Vm } from '../../mgmt/api-types.ts'
import type { ApiClient } from '../../tests/lib/api.ts'
import { localCatalog } from '../../tests/lib/automation/local-catalog.ts'
import { totpCode } from '../../tests/lib/identity/chroot.ts'
import { inRepo } from '../../tests/lib/paths.ts'
import { PASSWORD, SimService } from '../../tests/lib/service.ts'
import { taskDone } from '../../tests/lib/tasks.ts'
import { sendBytes } from '../../tests/lib/upload.ts'
import { until } from '../../tests/lib/wait.ts'
import { lqxVariables, Workstation } from '../../tests/lib/workstation.ts'
import { writeLqxPackage } from './package.ts'

const user = new Workstation()
let service: SimService
let api: ApiClient
let variables: Awaited<ReturnType<typeof lqxVariables>>
const vm = (name: string) => api.get<Vm>(`/api/v1/vms/${name}`)
const diskImage = () => randomBytes(2 ** 20).fill(Buffer.from([0x55, 0xaa]), 510, 512)

beforeAll(async () => {
  service = await SimService.start({ seed: 1, hosts: ['alpha'] })
  api = await service.setUp()
  variables = await lqxVariables(api)
  await user.install(await writeLqxPackage(user.home))
}, 300_000)

afterAll(async () => {
  user[Symbol.dispose]()
  await service?.stop()
})

it('installs from a git URL, and creates a VM', async () => {
  using other = new Workstation()
  // A repository with the work tree, so that uncommitted changes are tested. One uncompressed pack is quickest.
  const commit = `cd "$GIT_WORK_TREE"; git init -q; git config core.compression 0; git config pack.window 0
    git config core.bigFileThreshold 0; git add -A; git -c user.name=test -c user.email=test@example.com commit -qm test`
  await other.run(commit, { GIT_DIR: join(other.home, 'source.git'), GIT_WORK_TREE: inRepo('.') })
  await other.install(`git+file://${other.home}/source.git`)
  await other.run('lqx vm create from-git --memory 1G', variables)
  expect((await vm('from-git')).config.memoryMiB).toBe(1024)
}, 600_000)

describe('login', () => {
  it('needs the right fingerprint', async () => {
    const unconfirmed = await user.attempt(`lqx login ${api.url}`)
    expect(unconfirmed).toMatchObject({ code: 2, stderr: expect.stringContaining(variables.LQX_FINGERPRINT) })
    expect((await user.attempt(`lqx login ${api.url} --fingerprint ${'0'.repeat(64)}`)).code).toBe(4)
    expect((await user.attempt('lqx vm list')).stderr).toContain('not logged in')
  })

  it('asks on a terminal, and does not show the password', async () => {
    const login = user.onTerminal(`lqx login ${api.url} --user admin --name lab`)
    await login.shows('[y/N]')
    login.type('y\r')
    await login.shows('Password of admin')
    login.type(`${PASSWORD}\r`)
    expect(await login.ended).toMatchObject({ code: 0, stdout: expect.not.stringContaining(PASSWORD) })
    expect(statSync(join(user.home, '.config/lqx/config.json')).mode & 0o777).toBe(0o600)
  })

  it('takes the code of a second factor from a prompt or a second line', async () => {
    await api.post('/api/v1/users', { name: 'ada', role: 'administrator', password: PASSWORD })
    const ada = api.as()
    ada.adopt(await ada.call('POST', '/api/v1/session', { body: { username: 'ada', password: PASSWORD } }))
    const actions = '/api/v1/account/two-factor/actions'
    const { secret } = await ada.post<{ secret: string }>(`${actions}/begin-totp`, { password: PASSWORD })
    const added = await ada.post<{ recoveryCodes: string[] }>(`${actions}/add-totp`, { code: await totpCode(secret) })
    const command = `lqx login ${api.url} --fingerprint ${variables.LQX_FINGERPRINT} --user ada --name ada`
    expect(await user.attempt(`echo ${PASSWORD} | ${command}`)).toMatchObject({
      code: 2,
      stderr: expect.stringContaining('second line'),
    })
    const login = user.onTerminal(command)
    await login.shows('Password of ada')
    login.type(`${PASSWORD}\r`)
    await login.shows('Code of your authenticator app')
    login.type(`${await totpCode(secret, 1)}\r`)
    expect(await login.ended).toMatchObject({ code: 0 })
    // The token of the first login still exists, and is replaced.
    await user.run(`echo "$INPUT" | ${command}`, { INPUT: `${PASSWORD}\n${added.recoveryCodes[0]}` })
    expect(await user.run('lqx token list | grep -c lqx-ada; lqx logout')).toBe('1')
  }, 600_000)

  it('keeps a context for each token', async () => {
    const { LQX_TOKEN, LQX_FINGERPRINT } = await lqxVariables(api, 'viewer')
    await user.run(`echo ${LQX_TOKEN} | lqx login ${api.url} --fingerprint ${LQX_FINGERPRINT} --name viewer`)
    expect(await user.run('lqx context use lab; lqx context list | cut -f1,3')).toBe('lab\ttrue\nviewer\tfalse')
    expect((await user.attempt('lqx --context viewer folder create shop')).code).toBe(4)
  })
})

describe('commands', () => {
  it('resume an upload', async () => {
    const bytes = diskImage()
    user.write('tiny.raw', bytes)
    const { id } = await api.post<{ id: string }>('/api/v1/uploads', { name: 'tiny', sizeBytes: bytes.length })
    await sendBytes(api, id, bytes.subarray(0, 4096))
    expect((await user.attempt('lqx image upload tiny.raw')).stderr).toContain('--resume')
    await user.run('lqx image upload tiny.raw --resume')
    expect(await api.get('/api/v1/images/tiny')).toMatchObject({
      state: { sha256: await user.run('sha256sum tiny.raw | cut -c-64') },
    })
  })

  it('create a VM with progress, and report its events', async () => {
    const events = user.start('exec lqx events')
    await events.shows('Waiting for events')
    user.write('password', 'open sesame\n')
    const devices = '--image tiny --disk 2G --disk 1G,name=data,bus=sata'
    const guest = '--cloud-init-user ada --cloud-init-password-file password'
    const created = await user.onTerminal(`lqx vm create shop ${devices} ${guest}`).ended
    expect(created).toMatchObject({ code: 0, stdout: expect.stringMatching(/\[KCreate.*shop: done/s) })
    expect((await vm('shop')).config).toMatchObject({
      disks: [
        { sizeGiB: 2, sourceImageId: expect.any(String) },
        { name: 'data', bus: 'sata' },
      ],
      nics: [{}],
      cloudInit: { user: 'ada', hasPassword: true },
    })
    await events.shows('succeeded\tCreate')
    events.child.kill()
  })

  it('have the host download a cloud image on its first use', async () => {
    const content = diskImage()
    await using catalog = await localCatalog(api, content)
    for (const name of ['first', 'second'])
      await user.run(`lqx vm create ${name} --image debian-13 --disk 20G --no-login`, variables)
    expect(catalog.downloads()).toBe(1)
    const [disk] = (await vm('second')).config.disks
    expect(await api.get(`/api/v1/images/${disk?.sourceImageId}`)).toMatchObject({
      name: 'debian-13',
      state: { sha256: hash('sha256', content) },
    })
  })

  it('create a schedule, and boot a VM once from the network', async () => {
    await user.run(
      'lqx schedule create evening --action shutdown --tags office --schedule-every day --schedule-time 19:00 --schedule-time-zone Europe/Berlin',
      variables,
    )
    expect(await api.get('/api/v1/schedules/evening')).toMatchObject({ config: { schedule: { time: '19:00' } } })
    await user.run('lqx vm boot-once first --from network; lqx vm stop first --yes', variables)
  })

  it('keep what they are not told to change', async () => {
    await user.run('lqx vm edit shop --cloud-init-packages vim,git; lqx vm edit shop --cpus 7 --dry-run')
    expect((await vm('shop')).config).toMatchObject({
      cpus: 2,
      cloudInit: { user: 'ada', packages: ['vim', 'git'], hasPassword: true },
    })
    await user.run(
      'lqx host time set sim-host --ntp-servers 192.0.2.1; lqx host time set sim-host --time-zone Europe/Berlin',
    )
    expect(await api.get('/api/v1/hosts/sim-host/time')).toMatchObject({
      config: { ntpServers: ['192.0.2.1'], timeZone: 'Europe/Berlin' },
    })
  })

  it('print a table on a terminal, values in a pipe, and JSON', async () => {
    expect((await user.onTerminal('lqx vm ls').ended).stdout).toMatch(
      /^NAME +POWER +CPUS +MEMORY +HOST.*^shop +off +2 +2 GiB/ms,
    )
    expect(await user.run('lqx vm list --name shop -c name,memoryMiB')).toBe('shop\t2048')
    expect(JSON.parse(await user.run('lqx vm show shop --json')).config).toEqual((await vm('shop')).config)
  })

  it('continue with the other names after a failure', async () => {
    expect(await user.attempt('lqx vm start missing shop shop')).toMatchObject({
      code: 3,
      stderr: expect.stringContaining('already running'),
    })
    expect((await vm('shop')).state.power).toBe('running')
  })

  it('run a program in a guest, and exchange a file with it', async () => {
    const run = () =>
      api.post<{ stdout: string }>('/api/v1/vms/shop/guest/actions/run', { command: ['echo', '--json'] })
    const { stdout } = await until('the agent responds', run, { deadlineMs: 60_000 })
    expect(await user.attempt('lqx vm exec shop -- echo --json')).toMatchObject({ code: 0, stdout })
    await user.run('lqx vm guest file write shop --path /tmp/sent --file lqx.tgz')
    await user.run('lqx vm guest file read shop --path /tmp/sent | cmp - lqx.tgz')
  })

  it.each([
    ['vm strat shop', 2, 'Did you mean start?'],
    ['vm create x --disk lots', 2, 'not a size'],
    ['vm create x --cpus 0', 2, 'CPUs'],
    ['vm delete shop', 2, 'created for it: shop? Add --yes'],
    ['vm disk remove shop .. --yes', 2, 'not a name'],
    ['host time set missing --time-zone UTC', 3, 'missing'],
    ['vm create shop', 5, 'shop'],
    ['api /vms/missing', 3, 'missing'],
  ])('lqx %s exits with %i', async (args, code, text) => {
    expect(await user.attempt(`lqx ${args}`)).toMatchObject({ code, stdout: '', stderr: expect.stringContaining(text) })
  })

  it('are completed, with options and names', async () => {
    const tab = `eval "$(lqx completion bash)"; tab() { COMP_WORDS=(lqx "$@") COMP_CWORD=$#; _lqx; echo $COMPREPLY; }`
    const script = `${tab}; tab vm cons; tab vm stop sho; tab vm create x --firmware b; tab vm create x --image tin`
    expect((await user.run(script)).split('\n')).toEqual(['console', 'shop', 'bios', 'tiny'])
  })

  it('are completed in zsh, also with an empty configuration', async () => {
    user.write('.zshrc', 'PROMPT="ready> "; eval "$(lqx completion zsh)"')
    const shell = user.onTerminal('TERM=xterm zsh --no-globalrcs')
    await shell.shows('ready> ')
    shell.type('lqx vm show sho\t--colu\tname,cpus >completed; exit\r')
    expect(await shell.ended).toMatchObject({ code: 0 })
    expect(await user.run('cat completed')).toBe('shop\t2')
  })

  it('can all be defined, without a conflict of names or options', async () => {
    expect(await user.run(`lqx --help-all $(lqx __complete '')`)).toContain('Virtual machines:')
  })
})

it('lists what a restore changes before it asks', async () => {
  const location = { type: 's3', endpoint: 's3.example', bucket: 'vault', accessKeyId: 'id', secretAccessKey: 'key' }
  const done = async (path: string, body: object) => await taskDone(api, await api.post(`/api/v1${path}`, body))
  await done('/backup-targets', { name: 'vault', location, passphrase: 'a passphrase for the tests' })
  await done('/vms', { name: 'till', memoryMiB: 192, disks: [{ sizeGiB: 1 }] })
  await done('/vms/till/actions/back-up', { backupTargetId: 'vault' })
  await api.change('PATCH', '/api/v1/vms/till', { memoryMiB: 256 })
  const { items } = await api.get<{ items: { id: string }[] }>('/api/v1/backups?backupTargetId=vault')
  const restore = `lqx backup restore vault ${items[0]?.id} --replace-vm till`
  const { stderr } = await user.attempt(restore, variables)
  expect(stderr).toMatch(/Memory: 256 MiB becomes 192 MiB.*Add --yes/s)
  await user.run(`${restore} --yes`, variables)
  expect((await vm('till')).config.memoryMiB).toBe(192)
})

it('logout deletes the token of login, and selects no other context', async () => {
  await user.run('lqx logout')
  const { items } = await api.get<{ items: { name: string }[] }>('/api/v1/tokens')
  expect(items.map(({ name }) => name).sort()).toEqual(['lqx-administrator', 'lqx-viewer'])
  expect((await user.attempt('lqx vm list')).stderr).toContain('No context is selected')
})
