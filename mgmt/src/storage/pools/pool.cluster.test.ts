import { expect, it } from 'vitest'
import { createPoolClusters } from './pool.cluster.ts'

it('reconciles once for all that ask while it takes long, and again afterwards', async () => {
  const begun: PromiseWithResolvers<void>[] = []
  const reconcile = () => {
    const turn = Promise.withResolvers<void>()
    begun.push(turn)
    return turn.promise
  }
  const clusters = createPoolClusters({} as never, { ceph: { reconcile } } as never)
  const first = [clusters.reconcile(), clusters.reconcile(), clusters.reconcile()]
  expect(begun).toHaveLength(1)
  begun[0]?.resolve()
  await Promise.all(first)
  const next = clusters.reconcile()
  expect(begun).toHaveLength(2)
  begun[1]?.reject(new Error('no monitor responds'))
  await expect(next).rejects.toThrow('no monitor responds')
  void clusters.reconcile()
  expect(begun).toHaveLength(3)
})
