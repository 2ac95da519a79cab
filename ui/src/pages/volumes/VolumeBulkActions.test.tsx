import { QueryClient, QueryClientProvider } from '@tanstack/react-query'
import { renderToStaticMarkup } from 'react-dom/server'
import { expect, it, vi } from 'vitest'
import type { Image, Pool, Volume } from '../../../../mgmt/api-types.ts'
import { queries } from '../../api/queries.ts'

vi.stubGlobal('matchMedia', () => ({ matches: false }))
const { VolumeBulkActions } = await import('./VolumeBulkActions.tsx')
const { ImageBulkActions } = await import('../images/ImageBulkActions.tsx')
vi.unstubAllGlobals()

const volume = (attachedTo: object | null) =>
  ({
    id: '1',
    name: 'data',
    config: { poolId: 'a' },
    state: { phase: 'ready', taskId: null, attachedTo },
  }) as unknown as Volume
const image = { id: '2', name: 'iso', state: { poolId: 'a', usedBy: [], taskId: null } } as unknown as Image
const pool = (id: string) =>
  ({ id, name: id, config: { shared: true }, state: { content: ['volumes', 'images'] } }) as unknown as Pool

/** The labels of the buttons, and why they are disabled. */
function buttonsOf(actions: React.ReactNode, pools: readonly Pool[]) {
  const client = new QueryClient()
  client.setQueryData<readonly Pool[]>(queries.pools().queryKey, pools)
  const html = renderToStaticMarkup(<QueryClientProvider client={client}>{actions}</QueryClientProvider>)
  return [...html.matchAll(/<button ([^>]*)>(.*?)<\/button>/g)].map(([, attributes = '', content = '']) => [
    content.replace(/<[^>]*>/g, '').trim(),
    /aria-disabled="true"/.test(attributes),
  ])
}

it('offers to move volumes where there are several pools, and to delete those that no VM has', () => {
  const actions = (attachedTo: object | null) => <VolumeBulkActions selected={[volume(attachedTo)]} clear={() => {}} />
  expect(buttonsOf(actions(null), [pool('a')])).toEqual([['Delete', false]])
  expect(buttonsOf(actions({ id: 'v', name: 'web' }), [pool('a'), pool('b')])).toEqual([
    ['Move to another pool', false],
    ['Delete', true],
  ])
})

it('offers to copy and delete images', () => {
  const actions = <ImageBulkActions selected={[image]} clear={() => {}} />
  expect(buttonsOf(actions, [pool('a'), pool('b')])).toEqual([
    ['Copy to another pool', false],
    ['Delete', false],
  ])
})
