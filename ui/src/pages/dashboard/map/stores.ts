import { createStore } from '../../../stores/create-store.ts'

/** The pool or network whose VMs stand out. */
export const highlightStore = createStore<string | null>(null)

/** The VM that is being dragged, with its host. */
export const dragStore = createStore<{ id: string; name: string; hostId: string } | null>(null)
