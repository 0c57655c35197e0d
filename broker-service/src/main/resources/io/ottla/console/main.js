import { applyTheme } from './core/preferences.js';
import './ui/app.js';

applyTheme();
