import { it } from 'vitest'
import { PREVIOUS } from '../lib/releases.ts'
import { onHosts } from './on-hosts.ts'
import { releasedImage } from './released-image.ts'
import { clusterUpdateStage } from './stages/cluster-update.ts'
import { BRAVO } from './three-hosts.ts'
import { makeCompleteBundle } from './update.images.ts'

let bundle = ''
const prepare = async () => {
  bundle = await makeCompleteBundle()
}

onHosts(
  'two hosts of the previous release',
  hosts => {
    it('form a cluster', async () => await hosts.bootAndJoin(BRAVO), 1_800_000)

    clusterUpdateStage(hosts, () => bundle)
  },
  { prepare, image: () => releasedImage(PREVIOUS), slowdown: 3 },
)
