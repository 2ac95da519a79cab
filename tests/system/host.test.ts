import { bridgedStage } from './stages/bridged.ts'
import { imagesStage } from './stages/images.ts'
import { installedRebootStage } from './stages/installed-reboot.ts'
import { keyboardStage } from './stages/keyboard.ts'
import { managementNetworkStage } from './stages/management-network.ts'
import { natGuestStage } from './stages/nat-guest.ts'
import { operationsStage } from './stages/operations.ts'
import { powerStage } from './stages/power.ts'
import { KEEP, onSavedHost } from './suite.ts'

/** A host's hardware, clock, keyboard and network under its own kernel, through a reboot and its power button. */
onSavedHost({
  title: 'a host',
  name: 'host',
  stages: [
    imagesStage,
    natGuestStage,
    operationsStage,
    keyboardStage,
    bridgedStage,
    managementNetworkStage,
    installedRebootStage,
    ...(KEEP ? [] : [powerStage]),
  ],
})
