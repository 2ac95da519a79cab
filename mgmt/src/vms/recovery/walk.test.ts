import { test } from 'vitest'
import type { OperationName } from '../../testing/walk/operations.ts'
import { AFTER_THE_END, OPERATION_NAMES, playEveryStep, playRound, randomRound } from '../../testing/walk/round.ts'

/** The walk with interruptions. `SEED=7 ROUNDS=1` repeats a random round, and `FULL=1` tries every step of everything. */
const { SEED = 1, ROUNDS = 25 } = process.env
const timeout = 600_000

const isFull = process.env.FULL === '1'
const QUICK: OperationName[] = ['take a snapshot with memory', 'revert', 'undo a deletion']

for (const operation of isFull ? OPERATION_NAMES : QUICK) {
  test(`${operation}: failover at every step`, { timeout }, () => playEveryStep(operation, ['failover']))
  if (isFull)
    test(`${operation}: another interruption at every step`, { timeout }, () =>
      playEveryStep(operation, ['power cut', 'evacuation', 'killed service']),
    )
}

test('an evacuation waits for a VM that is busy', { timeout }, async () => {
  await playRound({ operation: 'delete a snapshot', interruption: 'evacuation', step: 3 })
})

test('a VM is not shown as protected once a disk is on local storage', { timeout }, async () => {
  await playRound({ operation: 'move the disks to local storage', interruption: 'failover', step: AFTER_THE_END })
})

const seeds = Array.from({ length: Number(ROUNDS) }, (_, index) => Number(SEED) + index)
test.each(seeds)('the random round with the seed %i', { timeout }, async seed => {
  await playRound(randomRound(seed))
})
