import { randomBytes } from 'node:crypto'
import { afterAll, beforeAll, expect, it } from 'vitest'
import type { ImportWave } from '../../mgmt/src/vmware/waves/wave.schema.ts'
import { controlsOf } from '../lib/controls.ts'
import { applyMapping, connectAndAssess } from '../lib/vmware/pages.ts'
import { keepWriting, type PeerVm, startVspherePeer, type VspherePeer } from '../lib/vsphere/peer.ts'
import { lqxVariables, Workstation } from '../lib/workstation.ts'
import type { StageContext } from '../system/context.ts'
import { guestConsole } from '../system/guest-console.ts'
import { FIRST_ADDRESS } from './lab/container.ts'
import { onContainer } from './lab/suite.ts'
import { addGuest, addressOf, expectCutOver, MIB, macOf } from './lab/waves.ts'

const GATEWAY = '10.0.2.2'
const SHOP = [
  ['db', 61],
  ['app', 62],
  ['web', 63],
] as const

function wavesStage(context: StageContext): void {
  const { click, fill, choose } = controlsOf(context)
  const writers = new DisposableStack()
  const shop: PeerVm[] = []
  let peer: VspherePeer

  const page = () => context.visitor.page
  const shopVms = async () => (await context.api.get<ImportWave>('/api/v1/import-waves/shop')).state.vms
  const allShow = (text: string) => page().getByRole('table').getByText(text, { exact: true }).nth(2).waitFor()

  beforeAll(async () => {
    peer = await startVspherePeer({ host: GATEWAY })
    for (const [name, number] of SHOP) shop.push(await addGuest(peer, name, number))
    for (const vm of shop) writers.use(keepWriting(vm))
  })
  afterAll(async () => {
    writers.dispose()
    await peer.close()
  })

  it('connects to vCenter, maps it, and copies a wave of three running VMs, in the UI', async () => {
    await connectAndAssess(page(), { name: 'vc', ...peer.config })
    await applyMapping(page(), {})
    await page().getByRole('tab', { name: 'Waves' }).click()
    await click('Create wave')
    await fill('Name', 'shop')
    for (const [name] of SHOP) {
      await page().getByRole('combobox', { name: 'Virtual machines' }).fill(name)
      await page()
        .getByRole('option', { name: new RegExp(`^${name}`) })
        .click()
    }
    await page().getByText('Warm copy (preview)').click()
    await fill('Bandwidth limit', '4')
    await context.visitor.screenshot('wave create')
    await click('Create')
    await click('Copy')
    await page()
      .getByText(/iB\/s, .* left/)
      .first()
      .waitFor()
    await context.visitor.screenshot('wave copying')
    await allShow('Copied')
    await allShow('The cutover copies only the changes')
    expect(shop.map(({ power, snapshots }) => [power, snapshots.size])).toEqual(Array(3).fill(['on', 0]))
    expect(await context.virsh('list --all')).toBe('')
  })

  it('tests them in a network in which they reach each other, and neither the gateway nor the host', async () => {
    await choose('app', 'Choose disk bus…')
    await page().getByLabel('Disk bus').selectOption({ label: 'VirtIO' })
    await click('Save')
    await page()
      .getByRole('table')
      .getByText(/, VirtIO/)
      .waitFor()
    await click('Test…')
    await page().getByLabel('Screenshot after').fill('5')
    await click('Start test')
    await allShow('Running in an isolated network')
    const consoles = (await shopVms()).map(({ name, testVmId }) => guestConsole(context, { name, id: testVmId ?? '' }))
    using opened = new DisposableStack()
    const [db] = (await Promise.all(consoles)).map(serial => opened.use(serial))
    const ping = async (address: string) => (await db?.command(`ping ${address}`, /ping=(ok|failed)/))?.[1]
    await expect.poll(() => ping(addressOf(63))).toBe('ok')
    expect([await ping(GATEWAY), await ping(FIRST_ADDRESS)]).toEqual(['failed', 'failed'])
    // If this reached the copy, the guest would have no address after the cutover.
    await db?.command('write overwritten', /stored/)
    const screen = page().getByRole('img', { name: 'Screen of db' })
    await expect.poll(() => screen.evaluate(image => Reflect.get(image, 'naturalWidth'))).toBeGreaterThan(600)
    expect(await context.visitor.accessibilityFindings()).toEqual([])
  })

  it('cuts them over to guests with their addresses, and with all that they wrote in VMware', async () => {
    await click('Cut over…')
    await page().getByText('Will start').nth(2).waitFor()
    await context.visitor.screenshot('wave cutover')
    await click('Shut down and cut over 3 VMs')
    await allShow('Cut over')
    for (const [name, number] of SHOP) {
      using serial = await guestConsole(context, await context.vm(name))
      expect((await serial.command('addr', /addr=(.*)\r/))[1]).toBe(addressOf(number))
      expect((await serial.command('hardware', /mac=(\S+)\s/))[1]).toBe(macOf(number))
      await expect.poll(async () => (await serial.command(`ping ${GATEWAY}`, /ping=(ok|failed)/))[1]).toBe('ok')
    }
    for (const vm of shop) await expectCutOver(context, peer, vm)
    // libvirt numbers guests as they start.
    expect((await context.virsh('list --all --name')).split(/\s+/)).toEqual(['db', 'app', 'web'])
    expect(await context.run('ovs-vsctl list-br')).not.toContain('lqt')
  })

  it('returns one to VMware', async () => {
    await choose('web', 'Return to VMware…')
    await click('Shut down and return')
    await page().getByText('Returned', { exact: true }).waitFor()
    await context.visitor.screenshot('wave returned')
    expect(shop.at(-1)).toMatchObject({ power: 'on', startsConnected: true, notes: '' })
    expect(await context.virsh('domstate web')).toBe('shut off')
    await page().goto('about:blank')
    writers.dispose()
    for (const name of ['db', 'app']) await context.act(name, 'stop')
  })

  it('does the same with lqx, for a VM that is off', async () => {
    const vm = await peer.addVm({ name: 'Old Wiki', disks: [8 * MIB], power: 'off', spec: { memoryMB: 128 } })
    vm.disks[0]?.write(MIB, randomBytes(MIB))
    using user = new Workstation()
    await user.installFrom(context.api)
    const variables = await lqxVariables(context.api)
    const lqx = (command: string) => user.run(`lqx import-wave ${command}`, variables)
    await lqx(`create old --vmware-source vc --vms 'Old Wiki'`)
    await lqx('copy old')
    expect(await lqx('check-cutover old')).toMatch(/Old Wiki +passed +nothing +no /)
    await lqx('cut-over old --no-start --yes')
    expect(await lqx('list')).toContain('old\tcomplete\tcold\tOld Wiki')
    await expectCutOver(context, peer, { ...vm, name: 'Old-Wiki' })
  })
}

onContainer({ title: 'a host that imports from VMware', name: 'waves', browser: true, stages: [wavesStage] })
