import { expect, it } from 'vitest'
import { GUEST_MTU, MTU_RANGE } from '../../../mgmt/src/network/overlay/mtu.rules.ts'
import { controlsOf } from '../../lib/controls.ts'
import { GUESTS } from '../../lib/paths.ts'
import { uploadImage } from '../../lib/upload.ts'
import type { StageContext } from '../context.ts'
import { probesOf } from '../probes.ts'

export function overlayMtuStage(context: StageContext): void {
  const { click, fill } = controlsOf(context)
  const { inGuest, leasedAddress } = probesOf(context)

  it('is entered in the browser', async () => {
    const { page } = context.visitor
    await page.goto('/networks')
    await click('Create network')
    const dialog = page.getByRole('dialog')
    await dialog.getByLabel(/^Name/).fill('jumbo')
    await dialog.getByText('Overlay', { exact: true }).click()
    await fill('MTU', '9000')
    await dialog.getByRole('button', { name: /^Create/ }).click()
    await dialog.getByText('Enter a number from 1280 to 8842.').waitFor()
    await fill('MTU', String(MTU_RANGE.max))
    await context.visitor.screenshot('overlay MTU')
    await dialog.getByRole('button', { name: /^Create/ }).click()
    await dialog.waitFor({ state: 'detached' })
  })

  it('reaches a guest, also when its adapter moves to another network', async () => {
    const { id: networkId, state } = await context.network('jumbo')
    const { id: cdromImageId } = await uploadImage(context.api, { name: 'guest', kind: 'iso', path: GUESTS.iso })
    const vm = await context.createVm({
      name: 'large',
      memoryMiB: 128,
      disks: [],
      nics: [{ networkId, model: 'virtio' }],
      cdromImageId,
      start: true,
    })
    await leasedAddress({ vm })
    const mtu = async () => Number(await inGuest({ vm }, 'cat /sys/class/net/eth*/mtu'))
    expect(await mtu()).toBe(MTU_RANGE.max)
    await expect
      .poll(() => inGuest({ vm }, `ping -c 1 -W 5 -s ${MTU_RANGE.max - 28} ${state.gateway}`))
      .toContain('1 packets received')
    await context.api.post('/api/v1/networks', { name: 'plain', config: { type: 'overlay', subnet: '10.91.0.0/24' } })
    await context.api.call('PATCH', `/api/v1/vms/${vm.id}/nics/${vm.config.nics[0]?.id}`, {
      body: { networkId: 'plain' },
    })
    await expect.poll(mtu).toBe(GUEST_MTU)
  })

  it('has to be the same in all networks of a router', async () => {
    const router = { name: 'mixed', networkIds: ['jumbo', 'plain'] }
    await expect(context.api.post('/api/v1/routers', router)).rejects.toThrow('need the same MTU')
  })
}
