import { expect, it } from 'vitest'
import type { Network, Pool } from '../../../../../mgmt/api-types.ts'
import { EMPTY_DRAFT, type VmDraft } from './draft.ts'
import { placementOf } from './placement.ts'

const pool = (name: string, hostId: string, shared = false) =>
  ({ id: name, name, config: { hostId, shared }, state: { default: !shared } }) as Pool
const network = (name: string, hostId?: string) => ({ id: name, name, state: { hostId } }) as Network
const cluster = {
  hosts: ['alpha', 'bravo'].map(id => ({ id, name: id })),
  pools: [pool('local-bravo', 'bravo'), pool('local', 'alpha'), pool('nas', 'alpha', true)],
  networks: [network('uplink'), network('nat', 'alpha'), network('nat-bravo', 'bravo')],
  isCluster: true,
  hereId: 'alpha',
}
const on = (...ids: string[]) => ids.map((networkId, key) => ({ key, networkId, model: 'virtio' as const }))
const place = (draft: Partial<VmDraft>) => placementOf({ ...EMPTY_DRAFT, ...draft }, cluster)

it.each<[Partial<VmDraft>, (string | undefined)[]]>([
  [{ nics: on('uplink') }, [undefined, undefined]],
  [{ poolId: 'nas' }, [undefined, 'nas']],
  [{ hostId: 'alpha' }, ['alpha', 'local']],
  [{ poolId: 'local-bravo' }, ['bravo', 'local-bravo']],
  [{ poolId: 'local-bravo', withDisk: false }, [undefined, undefined]],
  [{ nics: on('uplink', 'nat-bravo') }, ['bravo', 'local-bravo']],
])('%j has the host and pool %j', (draft, expected) => {
  const { hostId, pool, issues } = place(draft)
  expect([hostId, pool?.name, issues]).toEqual([...expected, {}])
})

it('offers the networks of the host, and refuses those of another', () => {
  expect(place({ hostId: 'bravo' }).networks.map(({ name }) => name)).toEqual(['uplink', 'nat-bravo'])
  expect(place({ hostId: 'bravo', nics: on('nat') }).issues.nics).toMatch(/^bravo does not have the network nat\./)
  expect(place({ nics: on('nat', 'nat-bravo') }).issues.nics).toMatch(/^alpha does not have the network nat-bravo/)
})
