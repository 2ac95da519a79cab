import { expect, it } from 'vitest'
import { ApiError } from '../../core/api/errors.ts'
import { Availability, failingFast } from './pool.availability.ts'

const away = new ApiError('unavailable', 'The server does not respond.')

function pool() {
  const hanging = Promise.withResolvers<string[]>()
  const presence = new Availability()
  const layers = { statePath: () => '/pool/state', list: () => Promise.resolve([]), remove: () => Promise.resolve() }
  const driver = failingFast(
    {
      volumePath: (id: string) => `/pool/${id}`,
      listVolumeIds: () => hanging.promise,
      deleteVolume: () => Promise.resolve('deleted'),
      streamUpload: () => 'bytes',
      layers,
    },
    presence,
  )
  return { presence, driver, hanging }
}

it('fails at once with the reason while the pool is offline, but still returns paths', async () => {
  const { presence, driver } = pool()
  await expect(driver.deleteVolume()).rejects.toThrow('is being connected')
  presence.note(away)
  await expect(driver.deleteVolume()).rejects.toThrow(away.message)
  await expect(driver.layers.remove()).rejects.toThrow(away.message)
  expect(() => driver.streamUpload()).toThrow(away.message)
  expect([driver.volumePath('a'), driver.layers.statePath()]).toEqual(['/pool/a', '/pool/state'])

  presence.note(undefined)
  expect(await driver.deleteVolume()).toBe('deleted')
  expect(driver.streamUpload()).toBe('bytes')
})

it('ends a hanging call when the pool goes offline', async () => {
  const { presence, driver } = pool()
  presence.note(undefined)
  const asked = driver.listVolumeIds()
  presence.note(away)
  await expect(asked).rejects.toThrow(away.message)
})

it('reports only changes', () => {
  const { presence } = pool()
  expect([presence.note(away), presence.note(away), presence.note(undefined), presence.note(undefined)]).toEqual([
    ...[true, false, true, false],
  ])
})
