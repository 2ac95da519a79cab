import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest'
import type { Vm } from '../../mgmt/api-types.ts'
import type { ApiClient } from '../../tests/lib/api.ts'
import { inRepo } from '../../tests/lib/paths.ts'
import { SimService } from '../../tests/lib/service.ts'
import { taskDone } from '../../tests/lib/tasks.ts'
import { lqxVariables, Workstation } from '../../tests/lib/workstation.ts'
import { installedFiles } from './bundle.ts'

const user = new Workstation()
let service: SimService
let api: ApiClient
const vm = (name: string) => api.get<Vm>(`/api/v1/vms/${name}`)

beforeAll(async () => {
  service = await SimService.start({ seed: 1, hosts: ['alpha'] })
  api = await service.setUp()
  Object.assign(user.env, await lqxVariables(api))
  mkdirSync(join(user.home, 'bin'))
  for (const [name, text] of Object.entries(await installedFiles(inRepo('.'))))
    writeFileSync(join(user.home, 'bin', name.replace('.cjs', '')), text, { mode: 0o755 })
  await user.run('lqx vm create shop --disk 2G,name=root --network nat --tags old --start; lqx vm create sim-host')
})

afterAll(async () => {
  user[Symbol.dispose]()
  await service?.stop()
})

it('keeps the tags that are added at the same time', async () => {
  await user.run('for tag in a b c,OLD; do lqx vm tag add shop $tag & done; wait; lqx vm tag rm shop B')
  expect((await vm('shop')).config.tags.sort()).toEqual(['a', 'c', 'old'])
  expect(await user.run('lqx vm list --tag OLD --columns name')).toBe('shop')
})

it('expands and renames a disk, and prints devices and addresses', async () => {
  await user.run('lqx vm disk edit shop root --size +1G --name system')
  const disks = await user.run('lqx vm disk list shop --json --columns name,sizeGiB,poolName')
  expect(JSON.parse(disks)).toEqual([{ name: 'system', sizeGiB: 3, poolName: 'local' }])
  expect(await user.run('lqx vm nic list shop -c networkName')).toBe('nat')
  expect(await user.run('lqx vm ip shop --wait')).toBe((await vm('shop')).state.addresses[0])
})

it('accepts a disk by the name of its volume, and an adapter by its MAC address', async () => {
  expect(await user.run('lqx vm disk list shop -c name,volumeName')).toBe('system\tshop-disk-1')
  await user.run('lqx vm disk edit shop shop-disk-1 --size +1G --limits-iops 900')
  await user.run('lqx vm disk edit shop SHOP-disk-1 --limits-mib-per-second 80')
  await user.run('lqx vm nic edit shop "$(lqx vm nic list shop -c mac)" --name front')
  const { disks, nics } = (await vm('shop')).config
  expect([disks, nics]).toMatchObject([[{ sizeGiB: 4, limits: { iops: 900, mibPerSecond: 80 } }], [{ name: 'front' }]])
})

it('waits until a pending change can be confirmed, and until it is reverted', async () => {
  const statusOf = async (command: string) => JSON.parse(await user.run(`lqx ${command} --json`))
  const first = await statusOf('host edit sim-host --host-name first')
  expect(first.status).toBe('waiting')
  expect((await statusOf(`change revert ${first.id}`)).status).toBe('reverted')
  const second = await statusOf('host edit sim-host --host-name second --no-wait')
  expect(second.status).toBe('applying')
  expect((await statusOf(`change confirm ${second.id}`)).status).toBe('confirmed')
  const third = await statusOf('host edit second --host-name sim-host')
  expect((await statusOf(`change confirm ${third.id}`)).status).toBe('confirmed')
})

it('prints the sentences of the timeline and the dates of snapshots in a pipe', async () => {
  expect(await user.run('lqx timeline')).toMatch(/^\d{4}-\S+\t\w+\tsucceeded\t.*shop/m)
  await user.run('lqx vm snapshot create shop dated')
  expect(await user.run('lqx snapshot list')).toMatch(/^dated\tshop\t\d{4}-/)
  await user.run('lqx vm snapshot delete shop dated --yes')
})

it('lists and downloads the files of a backup with one command', async () => {
  const location = { type: 'nfs', server: 'nas:/backups' }
  const target = { name: 'nas', location, passphrase: 'a passphrase for the tests' }
  await taskDone(api, await api.post('/api/v1/backup-targets', target))
  await user.run('lqx vm create files --disk 1G --memory 256M && lqx vm back-up files --backup-target nas')
  expect(await user.run('lqx backup file list files /etc -c name')).toContain('hosts')
  await user.run('lqx vm delete files --yes')
  expect(await user.run('lqx backup file download files /etc/hosts')).toBe('127.0.0.1 localhost')
  expect(await user.attempt('lqx backup file download files /etc/none')).toMatchObject({ code: 3 })
  expect(await user.run('lqx file-restore list')).toBe('')
})

it('returns a Talos configuration as it was written, also from a file of PowerShell', async () => {
  const config = 'version: v1alpha1\r\nmachine:\r\n  type: worker # Zürich\r\n'
  user.write('node.yaml', Buffer.from(`\ufeff${config}`, 'utf16le'))
  await user.run('lqx vm create node --user-data "~/node.yaml"')
  expect((await vm('node')).config.cloudInit?.userDataFormat).toBe('talos')
  expect((await user.attempt('lqx vm cloud-init user-data show node')).stdout).toBe(config)
})

it.each([
  ['vm migrate shop brav', 3, /^lqx: There is no host or VM named "brav".\n$/],
  ['vm migrate shop sim-host', 2, /both a host and a VM/],
  ['vm disk edit shop data --size 9G', 3, /has no disk "data"/],
  ['vm ip node --wait', 5, /is off/],
  ['vm console node --listen 0', 5, /is off|not running/],
  ['vm console shop --viewer false', 1, /ended before it connected/],
  ['vm create --help-all', 0, /--huge-pages/],
  ['vm create x --image debian-13-cloud', 2, /no user could log in/],
  ['vm create x --image debian-13-cloud --cloud-init-user ada', 2, /no user could log in/],
  ['vm create x --cloud-image debian-13 --disk 9G --dry-run', 2, /no user could log in/],
  ['vm create x --image debian-13-cloud --ssh-key /dev/null', 2, /contains no key/],
  ['vm create x --image debian-13-cloud --user-data /dev/null', 2, /no user could log in/],
  ['vm create x --image debian-13-cloud --no-login --dry-run', 0, /name: x/],
  ['vm create x --image debian-13-cloud --template --dry-run', 0, /name: x/],
  ['--help-all', 0, /former-site/],
  ['vm --help-all', 0, /clone/],
  ['effective-access list', 0, /admin/],
  ['check vms shop', 0, /^OK - 1 of 1 VMs running \| running=1/],
  ['check vms shop node', 2, /^CRITICAL - node: off/],
  ['check alerts --checkmk', 0, /^[012] "LimiQuantix alerts" critical=/],
  ['check pools --warning lots', 3, /^UNKNOWN/],
])('lqx %s exits with %i', async (args, expected, text) => {
  const { code, stdout, stderr } = await user.attempt(`lqx ${args}`)
  expect([code, stdout + stderr]).toEqual([expected, expect.stringMatching(text)])
})

it('lists what a command would lose, and only goes on if that is accepted', async () => {
  await user.run(`lqx vm create guarded --network uplink --tags safe; lqx security-group create safe --tags safe`)
  const protections = () => user.run('lqx vm list --name guarded | cut -f8')
  const commands = [
    "vm edit guarded --tags '' --yes",
    'vm tag remove guarded safe',
    `api -X PATCH /vms/guarded --body '{"tags": []}'`,
  ]
  for (const command of commands) {
    expect(await protections()).toBe('filter')
    const refusal = {
      code: 5,
      stderr: expect.stringMatching(/\n {2}.*guarded.*\nTo accept this, add --accept-loss filter\n$/),
    }
    for (const more of ['', '--accept-loss backup'])
      expect(await user.attempt(`lqx ${command} ${more}`)).toMatchObject(refusal)
    await user.run(`lqx ${command} --accept-loss filter`)
    expect(await protections()).toBe('')
    await user.run('lqx vm tag add guarded safe')
  }
  for (const [answer, code, left] of [
    ['n', 1, 'filter'],
    ['y', 0, ''],
  ] as const) {
    const terminal = user.onTerminal(`lqx ${commands[0]}`)
    await terminal.shows('Accept the loss? [y/N]')
    terminal.type(`${answer}\r`)
    expect([(await terminal.ended).code, await protections()]).toEqual([code, left])
  }
})

it('stops a VM in order to delete it, unless it is protected or has linked clones', async () => {
  expect((await user.attempt('lqx vm edit shop --protected; lqx vm delete shop -fy')).code).toBe(5)
  expect((await vm('shop')).state.power).toBe('running')
  await user.run('lqx vm edit shop --no-protected; lqx vm snapshot create shop base')
  await user.run('lqx vm clone shop --name branch --snapshot base --linked')
  expect((await user.attempt('lqx vm delete shop -fy')).stderr).toContain('Linked clones depend')
  expect((await vm('shop')).state.power).toBe('running')
  await user.run('lqx vm delete branch shop -fy')
  expect((await api.call('GET', '/api/v1/vms/shop')).status).toBe(404)
})

it('replaces a damaged compile cache, and runs without one', async () => {
  await user.run('cd .cache/lqx; truncate -s -999 compiled; cp compiled damaged; lqx info; ! cmp compiled damaged')
  expect(await user.run('XDG_CACHE_HOME=$PWD/node.yaml lqx vm show node -c name')).toBe('node')
})

it('pairs with another site, and runs commands there', async () => {
  const other = await SimService.start({ seed: 0, hosts: ['branch'] })
  onTestFinished(() => other.stop())
  const branch = await other.setUp()
  const { code } = JSON.parse(await user.run('lqx site make-code --json'))
  const pair = `lqx site create --address ${service.url} --code-file code.txt --accepts-role administrator`
  await user.run(`echo ${code} > code.txt; ${pair}`, await lqxVariables(branch))
  await user.run('lqx site edit sim-host --name branch')
  await expect.poll(() => user.run('lqx site list')).toMatch(/^branch\s+connected\s.*administrator/m)

  await user.run('lqx --site branch vm create till; lqx vm start till --site branch')
  expect((await branch.get<Vm>('/api/v1/vms/till')).state.power).toBe('running')
  expect(await user.run('lqx site find-vms branch --search til')).toContain('till')
  expect(await user.run('LQX_URL=$LQX_URL/at/branch lqx vm list --columns name')).toBe('till')
  expect((await user.attempt('lqx --site other vm list')).stderr).toContain('There is no site named "other"')
})
