/**
 * The interface for the management service: facts, decisions and texts of an installation. Pure; `execute/serving.ts`
 * is the interface for everything that writes.
 */
export { revealed } from './answers.reveal.ts'
export { belongTogether, describeContents, isFree } from './disk-contents.ts'
export { type Disk, isArray, isBlank, isMedium, type Partition } from './disks.ts'
export { earlierInstallation, partitionOf } from './existing-installation.ts'
export type { Facts } from './facts.ts'
export { provisional, SIZE, TYPE } from './layout.ts'
export { bytesOf, type Step } from './plan.steps.ts'
export { planText, stepText } from './plan.text.ts'
export { type PlanResult, planInstallation } from './plan.ts'
export { unsuitableReasons } from './select.ts'
