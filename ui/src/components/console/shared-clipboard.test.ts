import { expect, test } from 'vitest'
import { shareClipboard } from './shared-clipboard.ts'

function shared(mayRead: boolean) {
  let text = 'of the computer'
  const sent: string[] = []
  const client = Object.assign(new EventTarget(), { clipboardPasteFrom: (given: string) => void sent.push(given) })
  const clipboard = {
    readText: async () => text,
    writeText: async (given: string) => {
      text = given
    },
  }
  const come = shareClipboard(client, clipboard, async () => mayRead)
  const copyInGuest = (given: string) => client.dispatchEvent(new CustomEvent('clipboard', { detail: { text: given } }))
  return { sent, come, copyInGuest, text: () => text, copyHere: clipboard.writeText }
}

test('text that is copied on one side can be pasted on the other, and is transferred once', async () => {
  const { sent, come, copyInGuest, copyHere, text } = shared(true)
  come()
  await expect.poll(() => sent).toEqual(['of the computer'])
  copyInGuest('of the guest')
  expect(text()).toBe('of the guest')
  come()
  await copyHere('later')
  come()
  await expect.poll(() => sent).toEqual(['of the computer', 'later'])
})

test('the clipboard is not read where the browser would ask each time', async () => {
  const { sent, come, copyInGuest, text } = shared(false)
  come()
  copyInGuest('of the guest')
  expect(text()).toBe('of the guest')
  expect(sent).toEqual([])
})
