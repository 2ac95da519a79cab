import { confinementStage } from './stages/confinement.ts'
import { devicesStage } from './stages/devices.ts'
import { guestHardwareStage } from './stages/guest-hardware.ts'
import { imagesStage } from './stages/images.ts'
import { lvmThinStage } from './stages/lvm-thin.ts'
import { snapshotsStage } from './stages/snapshots.ts'
import { onSavedHost } from './suite.ts'

/** Operations of and on guests, under KVM and AppArmor. */
onSavedHost({
  title: 'guests',
  name: 'guests',
  stages: [imagesStage, confinementStage, devicesStage, guestHardwareStage, snapshotsStage, lvmThinStage],
})
