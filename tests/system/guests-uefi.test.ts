import { uefiStage } from './stages/uefi.ts'
import { onSavedHost } from './suite.ts'

onSavedHost({ title: 'a host', name: 'guests-uefi', stages: [uefiStage] })
