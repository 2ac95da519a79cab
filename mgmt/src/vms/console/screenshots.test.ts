import { expect, test } from 'vitest'
import { createScreenshots, SCREENSHOTS } from './screenshots.ts'

test('one screenshot of a VM at a time, shared, and a limited number overall', async () => {
  const { promise, resolve } = Promise.withResolvers<Buffer>()
  const asked: string[] = []
  const screenshot = createScreenshots({
    screenshot: id => {
      asked.push(id)
      return promise
    },
  })
  const ids = Array.from({ length: SCREENSHOTS.total }, (_, index) => `vm-${index}`)
  const pictures = ['vm-0', ...ids].map(id => screenshot(id))
  await expect(screenshot('i')).rejects.toMatchObject({ code: 'unavailable' })
  expect(asked).toEqual(ids)
  resolve(Buffer.from('picture'))
  expect(new Set(await Promise.all(pictures)).size).toBe(1)
  await screenshot('a')
  expect(asked.at(-1)).toBe('a')
})

test('a user with many VMs leaves screenshots for other projects and for administrators', async () => {
  const screenshot = createScreenshots({ screenshot: async id => (id === 'other' ? Buffer.from('picture') : hanging) })
  const hanging = new Promise<Buffer>(() => {})
  const member = (user: string) => ({ user, projectIds: [user], isAdministrator: false })
  for (let index = 0; index < SCREENSHOTS.perUser; index++) void screenshot(`vm-${index}`, member('ana'))
  await expect(screenshot('other', member('ana'))).rejects.toMatchObject({ code: 'unavailable' })
  for (const consumer of [member('zoe'), undefined]) expect(String(await screenshot('other', consumer))).toBe('picture')
})
