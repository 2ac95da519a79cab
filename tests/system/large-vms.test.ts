import { largeKvmStage } from './stages/large-vms.ts'
import { onSavedHost } from './suite.ts'

onSavedHost({ title: 'large VMs', name: 'large-vms', stages: [largeKvmStage] })
