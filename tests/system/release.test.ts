import { readFile } from 'node:fs/promises'
import { expect, it } from 'vitest'
import { updateSigner } from '../../image/signing.ts'
import { feedServer } from '../../mgmt/src/testing/feed-server.ts'
import type { UpdateFeed } from '../../mgmt/src/updates/feed/feed.schema.ts'
import type { HostUpdate } from '../../mgmt/src/updates/host/update.schema.ts'
import { PREVIOUS } from '../lib/releases.ts'
import { taskDone } from '../lib/tasks.ts'
import { hostPath } from './changes.ts'
import { StageContext } from './context.ts'
import { restartInto, updateTo } from './host-update.ts'
import { onHosts } from './on-hosts.ts'
import { releasedImage } from './released-image.ts'
import { addCustomer } from './stages/customer.ts'
import { BUSY_MS } from './three-hosts.ts'
import { builtVersion, GOOD, makeCompleteBundle, makeGoodBundle } from './update.images.ts'

const timeout = 4 * BUSY_MS
const bundles = { release: '', further: '' }
const prepare = async () => {
  bundles.release = await makeCompleteBundle()
  bundles.further = await makeGoodBundle()
}

onHosts(
  'a host of the previous release',
  hosts => {
    const context = new StageContext()
    let expectIntact: () => Promise<void>

    it('gets a customer with a project, a VM and a backup', { timeout }, async () => {
      Object.assign(context, { api: hosts.api, machine: hosts.first, taskMs: BUSY_MS })
      expectIntact = await addCustomer(context)
    })

    it('keeps them when it is updated with the file of this version', { timeout }, async () => {
      await updateTo(context, await builtVersion(), bundles.release)
      await context.api.post<HostUpdate>(`${await hostPath(context)}/update/actions/confirm`)
      await expectIntact()
    })

    it('keeps them when it is updated to a further version through the feed', { timeout }, async () => {
      await using server = await feedServer(updateSigner())
      server.publish([server.add(GOOD, await readFile(bundles.further))])
      await context.api.change('PUT', '/api/v1/settings/update-feed', { url: server.urlAt('10.0.2.2') })
      const feed = await context.api.post<UpdateFeed>('/api/v1/cluster/update-feed/actions/check')
      expect(feed).toMatchObject({ status: 'current', available: { version: GOOD } })
      const install = await context.api.post<{ taskId: string }>('/api/v1/cluster/update-feed/actions/install', {
        version: GOOD,
      })
      await taskDone(context.api, install, 2 * BUSY_MS)
      await restartInto(context, GOOD)
      expect(await context.api.get('/api/v1/cluster/update-feed')).toMatchObject({ available: null, problem: null })
      await expectIntact()
    })
  },
  { prepare, image: () => releasedImage(PREVIOUS) },
)
