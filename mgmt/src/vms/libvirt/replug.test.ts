import { expect, test } from 'vitest'
import { testSpec } from '../../testing/domain-spec.ts'
import { buildDomain } from '../domain-xml/build.ts'
import { cancelPlug, plugWhenReleased } from './replug.ts'

const spec = testSpec()
const [nic] = spec.nics
const mac = nic?.mac ?? ''
const QUICK = { polls: 200, pollMs: 1 }

/** A guest that releases its adapter after some checks. */
function guest(polls: number) {
  const attached: string[] = []
  let left = polls
  return {
    attached,
    dumpXml: async () => buildDomain(left-- > 0 ? spec : { ...spec, nics: [] }),
    attachDevice: async (_id: string, device: string) => void attached.push(device),
  }
}

test('an adapter that is released late is plugged into the network that was requested last', async () => {
  const virsh = guest(5)
  const first = plugWhenReleased(virsh, spec.id, mac, { bridge: 'br-one', device: 'one' }, QUICK)
  await plugWhenReleased(virsh, spec.id, mac, { bridge: 'br-two', device: 'two' }, QUICK)
  await first
  expect(virsh.attached).toEqual(['two'])
})

test('an adapter that was removed in the meantime stays removed', async () => {
  const virsh = guest(5)
  const waiting = plugWhenReleased(virsh, spec.id, mac, { bridge: 'br-one', device: 'one' }, QUICK)
  cancelPlug(spec.id, mac)
  await waiting
  expect(virsh.attached).toEqual([])
})
