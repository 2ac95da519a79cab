import { bridgedStage } from '../system/stages/bridged.ts'
import { grubStage } from '../system/stages/grub.ts'
import { guestStage } from '../system/stages/guest.ts'
import { interfaceStage } from '../system/stages/interface.ts'
import { logsStage } from '../system/stages/logs.ts'
import { managementNetworkStage } from '../system/stages/management-network.ts'
import { outsideStage } from '../system/stages/outside.ts'
import { powerStage } from '../system/stages/power.ts'
import { rebootStage } from '../system/stages/reboot.ts'
import { setupStage } from '../system/stages/setup.ts'
import { workersStage } from '../system/stages/workers.ts'
import { onContainer } from './lab/suite.ts'

/** A new host through what its administrator does first, a reboot, and its power button. */
onContainer({
  title: 'a new host',
  name: 'new-host',
  browser: true,
  isNew: true,
  stages: [
    setupStage,
    guestStage,
    bridgedStage,
    interfaceStage,
    logsStage,
    workersStage,
    outsideStage,
    grubStage,
    managementNetworkStage,
    rebootStage,
    powerStage,
  ],
})
