import { clipboardStage } from '../system/stages/clipboard.ts'
import { devicesStage } from '../system/stages/devices.ts'
import { exchangeStage } from '../system/stages/exchange.ts'
import { imagesStage } from '../system/stages/images.ts'
import { resourcePoolsStage } from '../system/stages/resource-pools.ts'
import { snapshotsStage } from '../system/stages/snapshots.ts'
import { onContainer } from './lab/suite.ts'

/** After a reset, libvirt rereads the disks, and may find the one that the reset is unplugging without its device. */
const HALF_UNPLUGGED = /^libvirtd: internal error: query-block device entry was not in expected format/

/** Operations of and on guests, beyond the first ones of a new user. */
onContainer({
  title: 'guests',
  name: 'guests',
  browser: true,
  tolerated: [HALF_UNPLUGGED],
  stages: [
    imagesStage,
    devicesStage,
    clipboardStage,
    exchangeStage,
    snapshotsStage,
    context => resourcePoolsStage(context, { hasControlGroups: false }),
  ],
})
