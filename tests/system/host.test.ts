import { bridgedStage } from './stages/bridged.ts'
import { guestStage } from './stages/guest.ts'
import { installedRebootStage } from './stages/installed-reboot.ts'
import { interfaceStage } from './stages/interface.ts'
import { keyboardStage } from './stages/keyboard.ts'
import { managementNetworkStage } from './stages/management-network.ts'
import { operationsStage } from './stages/operations.ts'
import { outsideStage } from './stages/outside.ts'
import { powerStage } from './stages/power.ts'
import { KEEP, onSavedHost } from './suite.ts'

/** A host's hardware, clock, keyboard and network under its own kernel, through a reboot and its power button. */
onSavedHost({
  title: 'a host',
  name: 'host',
  stages: [
    guestStage,
    bridgedStage,
    interfaceStage,
    operationsStage,
    outsideStage,
    keyboardStage,
    managementNetworkStage,
    installedRebootStage,
    ...(KEEP ? [] : [powerStage]),
  ],
})
