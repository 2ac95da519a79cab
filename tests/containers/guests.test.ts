import { clipboardStage } from '../system/stages/clipboard.ts'
import { devicesStage } from '../system/stages/devices.ts'
import { exchangeStage } from '../system/stages/exchange.ts'
import { imagesStage } from '../system/stages/images.ts'
import { snapshotsStage } from '../system/stages/snapshots.ts'
import { onContainer } from './lab/suite.ts'

/** Operations of and on guests, beyond the first ones of a new user. */
onContainer({
  title: 'guests',
  name: 'guests',
  browser: true,
  stages: [imagesStage, devicesStage, clipboardStage, exchangeStage, snapshotsStage],
})
