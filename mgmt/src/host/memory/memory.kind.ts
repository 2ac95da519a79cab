import { defineRecord } from '../../core/kinds/declarations.ts'
import { MemorySettings } from './memory.schema.ts'

export const MEMORY_DEFAULTS: MemorySettings = { limitPercent: 100, ksm: false, ballooning: false }
export const memoryRecord = defineRecord({ key: 'settings/memory', schema: MemorySettings, scope: 'installation' })
