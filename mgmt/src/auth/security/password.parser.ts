import { z } from 'zod'
import { defineParser } from '../../core/parsers/parser.ts'

/** zxcvbn's score for a password that takes more than 10^8 guesses. */
const MIN_SCORE = 3

/**
 * Whether a password is common, or a simple variation of a common one or of `words`. It runs in a parser process so that
 * the service never holds the list.
 */
export const guessablePassword = defineParser({
  name: 'guessable-password',
  group: 'passwords',
  async parse({ password, words }: { password: string; words: string[] }) {
    const { ZxcvbnFactory } = await import('@zxcvbn-ts/core')
    const { dictionary, adjacencyGraphs } = await import('@zxcvbn-ts/language-common')
    const estimator = new ZxcvbnFactory({ dictionary, graphs: adjacencyGraphs })
    return estimator.check(password.normalize('NFKC'), words).score < MIN_SCORE
  },
  result: z.boolean(),
})
