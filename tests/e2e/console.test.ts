import { beforeAll, expect, it } from 'vitest'
import { taskDone } from '../lib/tasks.ts'
import { fixture } from './fixture.ts'

const at = fixture({ setUp: true })
const SOON = { timeout: 30_000 }
const DELETE = '\uffff'
/** The keys that the browser has pressed in the guest. */
let received = ''
let id: string

/** RFB's KeyEvent has eight bytes: its type 4, whether the key is down, padding, and the key. */
function keysIn(frame: Buffer, isSerial: boolean): string {
  if (isSerial) return String(frame)
  return frame.length === 8 && frame[0] === 4 && frame[1] === 1 ? String.fromCharCode(frame.readUInt32BE(4)) : ''
}

beforeAll(async () => {
  await taskDone(at.api, await at.api.post('/api/v1/vms', { name: 'web', start: true }))
  ;({ id } = await at.api.get<{ id: string }>('/api/v1/vms/web'))
  at.visitor.page.on('websocket', socket =>
    socket.on('framesent', ({ payload }) => {
      received += keysIn(Buffer.from(payload), socket.url().endsWith('serial'))
    }),
  )
})

const button = (name: string) => at.visitor.page.getByRole('button', { name, exact: true }).last()
const act = async (action: string) => await taskDone(at.api, await at.api.post(`/api/v1/vms/${id}/actions/${action}`))

async function expectKeysInGuest() {
  const { page } = at.visitor
  await page.locator('[role=menu], [role=dialog], [role=alertdialog]').waitFor({ state: 'hidden' })
  await page.getByText(/^Connected/).waitFor()
  await page.locator('[data-console] :focus').waitFor({ state: 'attached' })
  received = ''
  await page.keyboard.type('\n\nls -l')
  await expect.poll(() => received, SOON).toContain('ls -l')
  expect(received).not.toContain(DELETE)
}

it('returns the keys to the guest after each control', async () => {
  const { page } = at.visitor
  await page.goto(`/vms/${id}?tab=console`)
  await expectKeysInGuest()
  for (const name of [
    'Show at actual size',
    'Fit to window',
    'Full screen',
    'Leave full screen',
    'Reconnect',
    'Tools',
  ]) {
    await button(name).press('Enter')
    await expectKeysInGuest()
  }
  for (const name of ['Ctrl+Alt+Del', 'Reset', 'Insert']) {
    await button(name).click()
    await button('Cancel').click()
    await expectKeysInGuest()
  }
  for (const key of ['Enter', 'Escape']) {
    await button('Other keys').click()
    await page.getByRole('menuitem', { name: 'Ctrl+Alt+F2' }).press(key)
    await expectKeysInGuest()
  }
})

it('types a text from beside the screen, and sends Ctrl+Alt+Del once that is confirmed', async () => {
  const { page } = at.visitor
  await button('Type text into the VM').click()
  await page.keyboard.type('fsck')
  expect(received).not.toContain('fsck')
  await button('Type text').click()
  await expect.poll(() => received, SOON).toContain('fsck')
  await expectKeysInGuest()
  await button('Ctrl+Alt+Del').click()
  await button('Send').click()
  await expect.poll(() => received, SOON).toContain(DELETE)
  await expectKeysInGuest()
})

it.each(['console', 'serial'])('the tab %s takes no keys from a field when it connects', async tab => {
  const { page } = at.visitor
  await act('stop')
  await page.goto(`/vms/${id}?tab=${tab}`)
  await page.getByText('web is off').waitFor()
  await page.keyboard.press('Control+k')
  const field = page.getByRole('dialog').locator('input:focus')
  await field.fill('net')
  await act('start')
  await page.getByText(/^Connected/).waitFor()
  await page.keyboard.type('works')
  expect(await field.inputValue()).toBe('networks')
  await page.keyboard.press('Escape')
  await button(tab === 'serial' ? 'Clear' : 'Tools').click()
  await expectKeysInGuest()
})
