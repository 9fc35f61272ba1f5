import { Count } from 'forms'
import { show } from './show.js'

show(`embedded ${Count.parse('{"n":7.0}').n}`)
