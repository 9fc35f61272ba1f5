import { load } from 'forms/loader'
import { show } from './show.js'

load().then(({ forms }) => show(`separate ${forms.Count.parse('{"n":7.0}').n}`))
